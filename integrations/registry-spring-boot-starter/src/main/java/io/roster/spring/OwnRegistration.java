package io.roster.spring;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.InetAddresses;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.UserValues;
import java.net.InetAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;

/** This application as an instance. The application may change its metadata until it registers. */
final class OwnRegistration implements Registration {

  private static final String MANAGEMENT_PORT = "management.port";
  private static final Bindable<Map<String, String>> TEXTS =
      Bindable.mapOf(String.class, String.class);

  private final Environment environment;
  private final String service;
  private final String host;
  private final Optional<Integer> port;
  private final Optional<String> instanceId;
  private final Map<String, String> metadata;
  private final boolean hasTls;
  private final boolean statesManagementPort;

  /** Reads each property once, because {@code ${random.uuid}} differs each time. */
  OwnRegistration(Environment environment, ObjectProvider<InetUtils> interfaces) {
    this.environment = environment;
    var settings = new RosterSettings(environment);
    service = settings.text("spring.application.name").orElse("");
    host =
        ServiceNames.bracketed(
            settings
                .parse(RosterSettings.CLOUD_HOST, UserValues::text)
                .orElseGet(() -> ownHost(settings, interfaces)));
    port = settings.parse(RosterSettings.CLOUD_PORT, OwnRegistration::port);
    instanceId = settings.parse(RosterSettings.CLOUD_INSTANCE, UserValues::text);
    metadata = new HashMap<>(settings.get(RosterSettings.CLOUD_METADATA, TEXTS).orElse(Map.of()));
    statesManagementPort = metadata.containsKey(MANAGEMENT_PORT);
    // As in Spring Boot, any key of server.ssl turns it on.
    hasTls =
        settings
            .get("server.ssl.enabled", Bindable.of(Boolean.class))
            .orElseGet(() -> settings.get("server.ssl", TEXTS).isPresent());
  }

  private static String ownHost(RosterSettings settings, ObjectProvider<InetUtils> interfaces) {
    return settings
        .get("server.address", Bindable.of(InetAddress.class))
        .filter(address -> !address.isAnyLocalAddress())
        .or(
            () ->
                Optional.ofNullable(interfaces.getIfAvailable())
                    .map(InetUtils::findFirstNonLoopbackAddress))
        .map(InetAddresses::toAddrString)
        .orElseThrow(
            () ->
                new RosterStartupException(
                    "expected roster.cloud.host, because Spring Cloud finds no address, got: none"));
  }

  private static int port(String text) {
    int port = Quantities.wholeInt(text);
    checkArgument(port >= 1 && port <= 65_535, "expected 1 to 65535, got: %s", text);
    return port;
  }

  @Override
  public String getServiceId() {
    return service;
  }

  @Override
  public String getInstanceId() {
    return instanceId.orElseGet(() -> ServiceNames.address(this));
  }

  @Override
  public String getHost() {
    return host;
  }

  /** Unless it is configured, the port is -1 until a web server has started. */
  @Override
  public int getPort() {
    return port.orElseGet(() -> environment.getProperty("local.server.port", Integer.class, -1));
  }

  @Override
  public boolean isSecure() {
    String stated = metadata.get(ServiceNames.SECURE);
    return stated == null ? hasTls : Boolean.parseBoolean(stated);
  }

  @Override
  public URI getUri() {
    return ServiceInstance.createUri(this);
  }

  @Override
  public Map<String, String> getMetadata() {
    return metadata;
  }

  /** Call it when the web servers have started. */
  void addManagementPort() {
    String management = environment.getProperty("local.management.port");
    if (!statesManagementPort
        && management != null
        && !management.equals(environment.getProperty("local.server.port"))) {
      metadata.put(MANAGEMENT_PORT, management);
    }
  }
}
