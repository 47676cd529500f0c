package io.roster.spring;

import com.google.common.collect.Sets;
import io.roster.core.internal.log.Loggers;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.NameWatch;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Fills a {@link ServiceTable}, and publishes a {@link HeartbeatEvent} after changes. The events
 * have their own thread, so a slow listener does not outdate the table. Thread-safe.
 */
final class ServiceWatch implements SmartLifecycle, AutoCloseable {

  private static final Logger LOG = Loggers.of(ServiceWatch.class);
  private static final long FIRST_NAMES_SECONDS = 5;

  private final ApplicationEventPublisher events;
  private final CompletableFuture<Boolean> filled = new CompletableFuture<>();
  private final BlockingQueue<Boolean> wakeUp = new ArrayBlockingQueue<>(1);
  private final ServiceTable table;
  private final Thread thread;
  private volatile boolean isRunning;
  private volatile boolean isClosed;

  /** Watches at once, because beans may look up services while they are created. */
  ServiceWatch(
      ClusterRegistry registry, Environment environment, ApplicationEventPublisher events) {
    this.events = events;
    table =
        new ServiceTable(
            new RosterSettings(environment).timeToLive(), System::nanoTime, this::onUpdate);
    thread = Thread.ofPlatform().daemon().name("roster-discovery").start(() -> run(registry));
  }

  /** Completes with the first snapshot, or at the latest five seconds after the first call. */
  CompletableFuture<ServiceTable> table() {
    return filled.isDone()
        ? CompletableFuture.completedFuture(table)
        // Asynchronous, so that no caller's code runs on the thread of the watch or the timer.
        : filled
            .completeOnTimeout(false, FIRST_NAMES_SECONDS, TimeUnit.SECONDS)
            .thenApplyAsync(isFilled -> table, Thread::startVirtualThread);
  }

  private void onUpdate() {
    filled.complete(true);
    wakeUp.offer(true);
  }

  private void run(ClusterRegistry registry) {
    for (int failures = 0; !isClosed; failures++) {
      try {
        NameWatch watch = registry.watch(ServiceNames.PREFIX, table);
        try (watch) {
          publishChanges();
        }
      } catch (IllegalStateException | IllegalArgumentException e) {
        if (failures == 0 && !isClosed) {
          LOG.warn("discovery knows no services yet, and keeps trying: {}", e.getMessage());
        }
        pause();
      }
    }
  }

  private void publishChanges() {
    long published = 0;
    Set<String> checked = Set.of();
    while (!isClosed) {
      long version = table.version();
      if (isRunning && version != published) {
        published = version;
        var services = Set.copyOf(table.services());
        Sets.difference(services, checked).forEach(ServiceNames::warnUnlessHostName);
        checked = services;
        try {
          events.publishEvent(new HeartbeatEvent(this, version));
        } catch (Throwable thrown) {
          LOG.warn("a listener of HeartbeatEvent failed", thrown);
        }
      }
      pause();
    }
  }

  /** Ends after a second at the latest, because missing instances expire without an update. */
  private void pause() {
    try {
      wakeUp.poll(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      // Only close ends the loops: a listener may interrupt this thread too.
    }
  }

  @Override
  public void start() {
    isRunning = true;
    wakeUp.offer(true);
  }

  /** Stops only the events, because the last requests may still call other services. */
  @Override
  public void stop() {
    isRunning = false;
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public void close() {
    isClosed = true;
    filled.complete(false);
    thread.interrupt();
  }
}
