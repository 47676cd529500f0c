package io.roster.spring;

import static java.util.Objects.requireNonNull;

import io.roster.net.client.Announcement;
import io.roster.net.client.ClusterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/** Keeps an announcement for each registration. Thread-safe. */
final class RosterServiceRegistry implements ServiceRegistry<Registration> {

  private record Announced(Announcement announcement, Map<String, String> metadata) {}

  private final ClusterRegistry registry;
  private final Duration timeToLive;

  /** By global name. Guarded by this. */
  private final Map<String, Announced> announced = new HashMap<>();

  RosterServiceRegistry(ClusterRegistry registry, Duration timeToLive) {
    this.registry = registry;
    this.timeToLive = timeToLive;
  }

  /** Does not wait for the cluster. A repetition updates the metadata, and keeps the status. */
  @Override
  public synchronized void register(@Nullable Registration registration) {
    String name = ServiceNames.name(requireNonNull(registration, "registration"));
    var metadata = ServiceNames.metadata(registration);
    Announced before = announced.get(name);
    if (before == null) {
      announced.put(name, new Announced(registry.announce(name, metadata, timeToLive), metadata));
    } else {
      update(name, before.announcement, metadata, status(name));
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
    if (before == null) {
      throw new IllegalStateException("expected a registered instance, got: " + name);
    }
    update(name, before.announcement, before.metadata, ServiceNames.status(status));
  }

  /** Returns a map with the key {@code status}, which Actuator's endpoint shows as JSON. */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature
  public synchronized <T> T getStatus(Registration registration) {
    return (T) Map.of(ServiceNames.STATUS, status(ServiceNames.name(registration)));
  }

  @Override
  public void close() {
    names().forEach(this::withdraw);
  }

  private synchronized List<String> names() {
    return List.copyOf(announced.keySet());
  }

  private String status(String name) {
    Announced now = announced.get(name);
    return now == null ? "UNKNOWN" : requireNonNull(now.metadata.get(ServiceNames.STATUS));
  }

  private void update(
      String name, Announcement announcement, Map<String, String> metadata, String status) {
    var next = new HashMap<>(metadata);
    next.put(ServiceNames.STATUS, status);
    announcement.update(next);
    announced.put(name, new Announced(announcement, next));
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
