package io.roster.spring;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNullElse;

import com.google.common.net.InetAddresses;
import io.roster.core.internal.log.Loggers;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Translates between Spring Cloud's instances and global names with their metadata. */
final class ServiceNames {

  static final String PREFIX = "services/";
  static final String ADDRESS = "address";
  static final String SECURE = "secure";
  static final String STATUS = "status";
  static final String UP = "UP";
  static final String STARTING = "STARTING";
  static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

  private static final Logger LOG = Loggers.of(ServiceNames.class);

  /** Any other status gets requests, because other programs may use that key with their words. */
  private static final List<String> NOT_UP = List.of(OUT_OF_SERVICE, "DOWN", STARTING, "UNKNOWN");

  private static final Pattern HOST_PORT =
      Pattern.compile("(?:https?://)?([\\w.-]+|\\[[\\p{XDigit}:.]+]):(\\d{1,5})/?");

  /** The annotation is for Actuator's endpoint. Without Spring Web, the JVM ignores it. */
  @ResponseStatus(HttpStatus.BAD_REQUEST)
  private static final class UnknownStatus extends IllegalArgumentException {
    UnknownStatus(String text) {
      super("expected the status UP or one of " + NOT_UP + ", got: " + text);
    }
  }

  private ServiceNames() {}

  static String name(ServiceInstance instance) {
    String service = instance.getServiceId();
    checkArgument(
        !service.isBlank() && !service.contains("/"),
        "expected the name of a service (spring.application.name) without a slash, got: \"%s\"",
        service);
    return PREFIX + service + "/" + requireNonNullElse(instance.getInstanceId(), address(instance));
  }

  /** Throws {@link IllegalArgumentException} if discovery could not use the result. */
  static Map<String, String> metadata(ServiceInstance instance) {
    var metadata =
        new HashMap<String, String>(requireNonNullElse(instance.getMetadata(), Map.of()));
    metadata.put(ADDRESS, address(instance));
    metadata.put(STATUS, status(metadata.getOrDefault(STATUS, UP)));
    if (instance.isSecure()) {
      metadata.put(SECURE, "true");
    }
    return instance(name(instance), metadata).getMetadata();
  }

  static void warnUnlessHostName(String service) {
    if (!isHostName(service)) {
      LOG.warn(
          "the service name \"{}\" is no host name: load balancers cannot call it, and it can break"
              + " the routes of Spring Cloud Gateway. Use only letters, digits and inner hyphens",
          service.replaceAll("\\p{C}", "?"));
    }
  }

  /** Asks {@code URI}, as Spring Cloud does. */
  private static boolean isHostName(String service) {
    try {
      return service.equals(new URI("lb://" + service).getHost());
    } catch (URISyntaxException e) {
      return false;
    }
  }

  static String address(ServiceInstance instance) {
    return bracketed(instance.getHost()) + ":" + instance.getPort();
  }

  /** Spring Cloud puts a host into URIs as it is, so an IPv6 address needs its brackets. */
  static String bracketed(String host) {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  static String status(String text) {
    String status = text.toUpperCase(Locale.ROOT);
    if (!status.equals(UP) && !NOT_UP.contains(status)) {
      throw new UnknownStatus(text);
    }
    return status;
  }

  static boolean takesRequests(Map<String, String> metadata) {
    return metadata.containsKey(ADDRESS)
        && !NOT_UP.contains(metadata.getOrDefault(STATUS, UP).toUpperCase(Locale.ROOT));
  }

  static String service(String name) {
    int slash = name.indexOf('/', PREFIX.length());
    return name.substring(PREFIX.length(), slash < 0 ? name.length() : slash);
  }

  /** Throws {@link IllegalArgumentException} if the name has no service or no valid address. */
  static DefaultServiceInstance instance(String name, Map<String, String> metadata) {
    String service = service(name);
    checkArgument(!service.isEmpty(), "expected services/SERVICE/INSTANCE, got: %s", name);
    String address = metadata.getOrDefault(ADDRESS, "");
    var parts = HOST_PORT.matcher(address);
    int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
    checkArgument(
        port >= 1
            && port <= 65_535
            && (!address.contains("[") || InetAddresses.isUriInetAddress(parts.group(1))),
        "expected an address as host:port, got: %s",
        address);
    String path = name.substring(PREFIX.length());
    return new DefaultServiceInstance(
        path.substring(path.indexOf('/') + 1),
        service,
        parts.group(1),
        port,
        address.startsWith("https://") || Boolean.parseBoolean(metadata.get(SECURE)),
        metadata);
  }
}
