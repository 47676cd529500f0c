package io.roster.spring;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.context.ApplicationContext;

/** Tells others where Actuator is. Reads properties, because its classes may be missing. */
final class ActuatorMetadata {

  /** The URL of the metrics. The shipped rules for Prometheus know a Spring service by this key. */
  static final String PROMETHEUS = "actuator.prometheus";

  private static final String PORT = "management.port";

  private ActuatorMetadata() {}

  /** Returns only keys that {@code stated} lacks. */
  static Map<String, String> of(
      ApplicationContext context, ServiceInstance own, Map<String, String> stated) {
    var settings = new RosterSettings(context.getEnvironment());
    String serverPort = context.getEnvironment().getProperty("local.server.port", "");
    String managementPort =
        context.getEnvironment().getProperty("local.management.port", serverPort);
    boolean isApart = !managementPort.equals(serverPort);
    var found = new HashMap<String, String>();
    if (isApart) {
      found.put(PORT, managementPort);
    }
    // Spring Boot creates this bean only if the endpoint is exposed.
    if (context.containsBean("prometheusEndpoint")) {
      boolean hasTls =
          isApart
              ? settings
                  .hasTls("management.server.ssl")
                  .or(() -> settings.hasTls("server.ssl"))
                  .orElse(false)
              : own.isSecure();
      found.put(
          PROMETHEUS,
          "%s://%s:%s%s"
              .formatted(
                  hasTls ? "https" : "http",
                  isApart ? managementHost(settings, own.getHost()) : own.getHost(),
                  stated.getOrDefault(
                      PORT, isApart ? managementPort : String.valueOf(own.getPort())),
                  path(settings, isApart, context.containsBean("servletContext"))));
    }
    found.keySet().removeAll(stated.keySet());
    return found;
  }

  /** On another machine, a loopback address would lead to the metrics of another program. */
  private static String managementHost(RosterSettings settings, String host) {
    boolean isLocal =
        InetAddresses.isUriInetAddress(host)
            && InetAddresses.forUriString(host).isLoopbackAddress();
    return settings
        .get("management.server.address", Bindable.of(InetAddress.class))
        .filter(
            address -> !address.isAnyLocalAddress() && (isLocal || !address.isLoopbackAddress()))
        .map(InetAddresses::toUriString)
        .orElse(host);
  }

  private static String path(RosterSettings settings, boolean isApart, boolean isServlet) {
    String root;
    if (isApart) {
      root = text(settings, "management.server.base-path", "");
    } else if (isServlet) {
      root =
          text(settings, "server.servlet.context-path", "")
              + "/"
              + text(settings, "spring.mvc.servlet.path", "");
    } else {
      root = text(settings, "spring.webflux.base-path", "");
    }
    return String.join(
            "/",
            "",
            root,
            text(settings, "management.endpoints.web.base-path", "actuator"),
            settings.text("management.endpoints.web.path-mapping.prometheus").orElse("prometheus"))
        .replaceAll("/+", "/");
  }

  /** An empty path counts as a value. */
  private static String text(RosterSettings settings, String key, String otherwise) {
    return settings.get(key, Bindable.of(String.class)).orElse(otherwise).strip();
  }
}
