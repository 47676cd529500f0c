package io.roster.spring;

import static io.roster.spring.ServiceNames.OUT_OF_SERVICE;
import static io.roster.spring.ServiceNames.STARTING;
import static io.roster.spring.ServiceNames.STATUS;
import static io.roster.spring.ServiceNames.UP;
import static java.util.Objects.requireNonNull;

import io.roster.core.internal.log.Loggers;
import io.roster.net.client.Announcement;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.internal.input.MetadataLimit;
import io.roster.net.internal.input.UserValues;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Keeps an announcement for each registration. While the application stops, it ignores what it can
 * no longer do, because an exception in a listener would abort Spring's shutdown. Thread-safe.
 */
final class RosterServiceRegistry implements ServiceRegistry<Registration> {

  private static final Logger LOG = Loggers.of(RosterServiceRegistry.class);

  /** {@code status} is the one that was asked for, whatever the readiness is. */
  private record Announced(
      Announcement announcement, Map<String, String> metadata, String status) {}

  private final ClusterRegistry registry;
  private final ConfigurableApplicationContext context;
  private final Duration timeToLive;
  private final boolean followsReadiness;
  private final boolean springHasHook;

  /** By global name. This and the following fields are guarded by this. */
  private final Map<String, Announced> announced = new HashMap<>();

  /** Empty until the application registers itself. It stays after the withdrawal. */
  private String ownName = "";

  /**
   * The status of an application that follows its readiness, unless another than UP was asked for.
   */
  private String readiness = STARTING;

  private boolean hasEnded;

  RosterServiceRegistry(ClusterRegistry registry, ConfigurableApplicationContext context) {
    this.registry = registry;
    this.context = context;
    var settings = new RosterSettings(context.getEnvironment());
    timeToLive = settings.timeToLive();
    followsReadiness =
        settings.parse(RosterSettings.CLOUD_READINESS, UserValues::isTrue).orElse(true);
    springHasHook =
        settings.get("spring.main.register-shutdown-hook", Bindable.of(Boolean.class)).orElse(true);
  }

  /** Does not wait for the cluster. A repetition updates the metadata, and keeps the status. */
  @Override
  public void register(@Nullable Registration registration) {
    String name = ServiceNames.name(requireNonNull(registration, "registration"));
    var metadata = ServiceNames.metadata(registration);
    synchronized (this) {
      if (registration instanceof OwnRegistration) {
        ownName = name;
      }
      Announced before = announced.get(name);
      if (before != null) {
        announce(name, metadata, before.status);
        return;
      }
      if (!context.isClosed()) {
        String status = requireNonNull(metadata.get(STATUS));
        // With readiness, that decides when the start is over.
        announce(name, metadata, isFollowing(name) && status.equals(STARTING) ? UP : status);
      }
    }
    ServiceNames.warnUnlessHostName(registration.getServiceId());
  }

  /** Announces the application's current metadata, unless it is withdrawn. */
  synchronized void refresh(OwnRegistration registration, Optional<String> status) {
    Announced before = announced.get(ownName);
    if (before != null) {
      announce(
          ownName,
          ServiceNames.metadata(registration),
          status.map(ServiceNames::status).orElse(before.status));
    }
  }

  synchronized void setReady(boolean isReady) {
    if (followsReadiness) {
      readiness = isReady ? UP : OUT_OF_SERVICE;
      Announced own = announced.get(ownName);
      if (own != null) {
        announce(ownName, own.metadata, own.status);
      }
    }
  }

  @Override
  public void deregister(@Nullable Registration registration) {
    withdraw(ServiceNames.name(requireNonNull(registration, "registration")));
  }

  @Override
  public synchronized void setStatus(Registration registration, String status) {
    String name = ServiceNames.name(registration);
    Announced before = announced.get(name);
    if (before != null) {
      announce(name, before.metadata, ServiceNames.status(status));
    } else if (!isStopping() && !name.equals(ownName)) {
      throw new IllegalStateException("expected a registered instance, got: " + name);
    }
  }

  /** Returns a map with the key {@code status}, which Actuator's endpoint shows as JSON. */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature
  public synchronized <T> T getStatus(Registration registration) {
    String name = ServiceNames.name(registration);
    Announced now = announced.get(name);
    return (T) Map.of(STATUS, now == null ? "UNKNOWN" : shown(name, now.status));
  }

  @Override
  public void close() {
    names().forEach(this::withdraw);
  }

  private synchronized List<String> names() {
    return List.copyOf(announced.keySet());
  }

  private boolean isStopping() {
    return hasEnded || context.isClosed();
  }

  private boolean isFollowing(String name) {
    return followsReadiness && name.equals(ownName);
  }

  private String shown(String name, String status) {
    return isFollowing(name) && status.equals(UP) ? readiness : status;
  }

  private void announce(String name, Map<String, String> metadata, String status) {
    var sent = new HashMap<>(metadata);
    // Measured with the longest status, so that no change of the readiness can fail.
    sent.put(STATUS, OUT_OF_SERVICE);
    if (!MetadataLimit.allows(sent)) {
      sent.remove(ActuatorMetadata.PROMETHEUS);
    }
    if (isFollowing(name)) {
      MetadataLimit.check(sent);
    }
    sent.put(STATUS, shown(name, status));
    try {
      announced.put(name, new Announced(send(name, sent), metadata, status));
    } catch (IllegalStateException e) {
      // The JVM is exiting, or the client or node has stopped. Neither comes back.
      if (!context.isClosed()) {
        LOG.warn("cannot announce {} any more: {}", name, e.getMessage());
      }
      hasEnded = true;
      announced.remove(name);
    }
  }

  private Announcement send(String name, Map<String, String> metadata) {
    Announced before = announced.get(name);
    if (before != null) {
      before.announcement.update(metadata);
      return before.announcement;
    }
    Announcement announcement = registry.announce(name, metadata, timeToLive);
    if (springHasHook) {
      announcement.keepAtExit();
    }
    return announcement;
  }

  /** Waits outside the monitor, which would pin a virtual thread before JDK 24. */
  private void withdraw(String name) {
    Announced removed;
    synchronized (this) {
      removed = announced.remove(name);
    }
    if (removed != null) {
      removed.announcement.close();
    }
  }
}
