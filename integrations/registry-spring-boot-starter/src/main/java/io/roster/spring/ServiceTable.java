package io.roster.spring;

import io.roster.core.internal.log.Loggers;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The instances that take requests, as a watch reports them. Thread-safe.
 *
 * <p>After a stop of all nodes, a snapshot lacks the instances that have not announced themselves
 * again. So an instance that a snapshot lacks stays for a time to live, whereas one that is
 * unregistered goes at once. {@code LiveNames} does not tell these two apart.
 *
 * <p>Only time with a node counts. A second outage thus does not empty the table, and frequent
 * reconnects do not keep a dead instance for good.
 *
 * <p>Nodes that outlive a long outage, such as a loss of the quorum, still list the leases that
 * their holders have given up. All instances are then unregistered and return at about the same
 * moment. So for a while, the last one of a service stays until any returns.
 */
final class ServiceTable implements NameWatch.Listener {

  private static final Logger LOG = Loggers.of(ServiceTable.class);

  private final long keepNanos;
  private final LongSupplier nanoTime;
  private final Runnable onUpdate;

  /** By service, ignoring case as in a host name, then by global name. No inner map is empty. */
  private final Map<String, Map<String, DefaultServiceInstance>> services =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  /** The names that a snapshot lacked, and when each goes. The earliest is first. */
  private final Map<String, Long> missingUntil = new LinkedHashMap<>();

  /** By service, the name of its only instance, if that is kept although it was unregistered. */
  private final Map<String, String> keptLast = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private long keepLastUntil;
  private boolean isCurrent;
  private long outdatedAt;
  private long version;

  /** {@code onUpdate} follows each snapshot and change, and must not block. */
  ServiceTable(Duration timeToLive, LongSupplier nanoTime, Runnable onUpdate) {
    this.keepNanos = timeToLive.toNanos();
    this.nanoTime = nanoTime;
    this.onUpdate = onUpdate;
    keepLastUntil = nanoTime.getAsLong();
  }

  synchronized List<String> services() {
    expire();
    return new ArrayList<>(services.keySet());
  }

  /** Returns copies, because Spring Cloud's instances are mutable. */
  synchronized List<ServiceInstance> instances(String service) {
    expire();
    var copies = new ArrayList<ServiceInstance>();
    for (var one : services.getOrDefault(service, Map.of()).values()) {
      copies.add(
          new DefaultServiceInstance(
              one.getInstanceId(),
              service,
              one.getHost(),
              one.getPort(),
              one.isSecure(),
              new HashMap<>(one.getMetadata())));
    }
    return copies;
  }

  /** Grows whenever the instances change. */
  synchronized long version() {
    expire();
    return version;
  }

  @Override
  public void onSnapshot(List<NameEntry> names) {
    var snapshot = new HashMap<String, Optional<DefaultServiceInstance>>();
    names.forEach(entry -> snapshot.put(entry.name(), instance(entry)));
    merge(snapshot);
    onUpdate.run();
  }

  @Override
  public void onRegistered(NameEntry entry) {
    set(entry.name(), instance(entry));
    onUpdate.run();
  }

  @Override
  public void onUnregistered(String name) {
    unregister(name);
    onUpdate.run();
  }

  @Override
  public synchronized void onOutdated() {
    expire();
    isCurrent = false;
    outdatedAt = nanoTime.getAsLong();
  }

  /** Runs outside the monitor: before JDK 24, logging in it could block all virtual threads. */
  private static Optional<DefaultServiceInstance> instance(NameEntry entry) {
    try {
      return Optional.of(entry.metadata())
          .filter(ServiceNames::takesRequests)
          .map(metadata -> ServiceNames.instance(entry.name(), metadata));
    } catch (IllegalArgumentException e) {
      String foreignText = entry.name() + ": " + e.getMessage();
      LOG.warn("discovery ignores {}", foreignText.replaceAll("\\p{C}", "?"));
      return Optional.empty();
    }
  }

  private synchronized void merge(Map<String, Optional<DefaultServiceInstance>> snapshot) {
    long now = nanoTime.getAsLong();
    long outage = isCurrent ? 0 : now - outdatedAt;
    isCurrent = true;
    // Half, because an outage is noticed late. Twice, because an old lease may have to expire.
    if (!services.isEmpty() && outage >= keepNanos / 2) {
      keepLastUntil = now + 2 * keepNanos;
    }
    missingUntil.replaceAll((name, until) -> until + outage);
    for (var instances : services.values()) {
      instances.keySet().forEach(name -> missingUntil.putIfAbsent(name, now + keepNanos));
    }
    snapshot.forEach(this::set);
  }

  private synchronized void set(String name, Optional<DefaultServiceInstance> instance) {
    instance.ifPresentOrElse(present -> put(name, present), () -> remove(name));
  }

  private synchronized void unregister(String name) {
    long now = nanoTime.getAsLong();
    String service = ServiceNames.service(name);
    var instances = services.getOrDefault(service, Map.of());
    if (keepLastUntil - now > 0 && instances.size() == 1 && instances.containsKey(name)) {
      keptLast.put(service, name);
      missingUntil.putIfAbsent(name, now + keepNanos);
    } else {
      remove(name);
    }
  }

  private void put(String name, DefaultServiceInstance instance) {
    Optional.ofNullable(keptLast.get(instance.getServiceId())).ifPresent(this::remove);
    missingUntil.remove(name);
    var instances = services.computeIfAbsent(instance.getServiceId(), service -> new TreeMap<>());
    if (!instance.equals(instances.put(name, instance))) {
      version++;
    }
  }

  private void remove(String name) {
    missingUntil.remove(name);
    String service = ServiceNames.service(name);
    keptLast.remove(service, name);
    var instances = services.get(service);
    if (instances != null && instances.remove(name) != null) {
      version++;
      if (instances.isEmpty()) {
        services.remove(service);
      }
    }
  }

  private void expire() {
    while (isCurrent && !missingUntil.isEmpty()) {
      var earliest = missingUntil.entrySet().iterator().next();
      if (earliest.getValue() - nanoTime.getAsLong() > 0) {
        return;
      }
      remove(earliest.getKey());
    }
  }
}
