package io.roster.spring;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ForwardingMap;
import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.UserValues;
import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** This application as an instance. The application may change its metadata until it registers. */
final class OwnRegistration implements Registration {

  /** A refresh may change it while the application reads it. A null value means no key. */
  private static final class Metadata extends ForwardingMap<String, String> {
    private final Map<String, String> entries = new ConcurrentHashMap<>();

    @Override
    protected Map<String, String> delegate() {
      return entries;
    }

    @Override
    public @Nullable String put(String key, @Nullable String value) {
      return value == null ? entries.remove(key) : entries.put(key, value);
    }

    @Override
    public void putAll(Map<? extends String, ? extends String> more) {
      standardPutAll(more);
    }
  }

  private final ApplicationContext context;
  private final Environment environment;
  private final String service;
  private final String host;
  private final Optional<Integer> port;
  private final Optional<String> instanceId;
  private final Map<String, String> metadata = new Metadata();
  private final boolean hasTls;

  /** The metadata from the properties and of Actuator, as last read. Guarded by this. */
  private Map<String, String> configured;

  private Map<String, String> actuator = Map.of();

  /** Reads each property once, because {@code ${random.uuid}} differs each time. */
  OwnRegistration(ApplicationContext context, ObjectProvider<InetUtils> interfaces) {
    this.context = context;
    environment = context.getEnvironment();
    var settings = new RosterSettings(environment);
    service = settings.text("spring.application.name").orElse("");
    host =
        ServiceNames.bracketed(
            settings
                .parse(RosterSettings.CLOUD_HOST, UserValues::text)
                .orElseGet(() -> ownHost(settings, interfaces)));
    port = settings.parse(RosterSettings.CLOUD_PORT, OwnRegistration::port);
    instanceId = settings.parse(RosterSettings.CLOUD_INSTANCE, UserValues::text);
    configured = configuredMetadata();
    metadata.putAll(configured);
    hasTls = settings.hasTls("server.ssl").orElse(false);
  }

  private Map<String, String> configuredMetadata() {
    return new RosterSettings(environment).texts(RosterSettings.CLOUD_METADATA).orElse(Map.of());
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
  synchronized void addActuator() {
    actuator = ActuatorMetadata.of(context, this, configured);
    metadata.putAll(actuator);
  }

  /**
   * Applies the changes of the properties, and leaves other keys as the application has set them.
   * Changes nothing if {@code announce} throws.
   *
   * @param announce gets the configured status, if that has changed
   */
  synchronized void refresh(Consumer<Optional<String>> announce) {
    var next = configuredMetadata();
    var before = Map.copyOf(metadata);
    var changes = Maps.difference(configured, next);
    if (changes.areEqual()) {
      return;
    }
    actuator.forEach(metadata::remove);
    metadata.keySet().removeAll(changes.entriesOnlyOnLeft().keySet());
    metadata.putAll(changes.entriesOnlyOnRight());
    changes.entriesDiffering().forEach((key, value) -> metadata.put(key, value.rightValue()));
    var nextActuator = ActuatorMetadata.of(context, this, next);
    nextActuator.forEach(metadata::putIfAbsent);
    try {
      announce.accept(Optional.of(status(next)).filter(it -> !it.equals(status(configured))));
    } catch (IllegalArgumentException e) {
      metadata.putAll(before);
      metadata.keySet().retainAll(before.keySet());
      throw e;
    }
    configured = next;
    actuator = nextActuator;
  }

  private static String status(Map<String, String> metadata) {
    return metadata.getOrDefault(ServiceNames.STATUS, ServiceNames.UP);
  }
}
