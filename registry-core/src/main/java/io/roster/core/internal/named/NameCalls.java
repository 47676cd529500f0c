package io.roster.core.internal.named;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.hook.PendingMonitor;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.naming.NameRegistry;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls, monitors and stops by name for a registry whose lookups can lag behind its
 * registrations. If a name has no owner, or one that has exited, each waits for a {@link Search}.
 * Thread-safe.
 */
public final class NameCalls {

  @FunctionalInterface
  public interface Search {

    /**
     * Finds an owner other than {@code gone}. Completes well within the budget, and never fails.
     */
    CompletionStage<Optional<Pid>> find(ProcessName name, Optional<Pid> gone, Duration budget);
  }

  /** The sender is a process, or else a thread. */
  record Key(Object sender, ProcessName name) {}

  private static final Search NONE =
      (name, gone, budget) -> CompletableFuture.completedFuture(Optional.empty());

  /** A monitor has no timeout. This is enough for every search to reach its own limit. */
  private static final Duration MONITOR_BUDGET = Duration.ofSeconds(20);

  final ProcessRuntime system;
  final PendingMonitors monitors = new PendingMonitors();
  final Timers timers;

  /** Each queue removes itself when its last call has ended. */
  final Map<Key, NameCallQueue> queues = new ConcurrentHashMap<>();

  private final NameRegistry registry;
  private final Search search;
  private volatile Search knownWorkers = NONE;
  private volatile Search otherWorkers = NONE;

  private NameCalls(ProcessRuntime system, NameRegistry registry, Search search, Timers timers) {
    this.system = system;
    this.registry = registry;
    this.search = search;
    this.timers = timers;
  }

  /** A node has at most one such registry. */
  public static NameCalls install(
      ProcessSystem system, NameRegistry registry, Search search, Timers timers) {
    var calls = new NameCalls(ProcessRuntime.of(system), registry, search, timers);
    var unused = system.extension(NameCalls.class, () -> calls);
    var unusedFinder =
        system.extension(
            PendingMonitor.Finder.class, () -> new PendingMonitor.Finder(registry, calls::monitor));
    return calls;
  }

  /**
   * Adds the searches for workers. Together they take less than half of a budget.
   *
   * @param known for names that this node knows as those of workers
   * @param other for any name. Calls skip it, because it reads the workers' store for each miss
   */
  public void searchWorkers(Search known, Search other) {
    knownWorkers = known;
    otherWorkers = other;
  }

  /** Null if the lookups of {@code registry} do not lag. */
  public static @Nullable NameCalls of(ProcessSystem system, NameRegistry registry) {
    NameCalls calls = ProcessRuntime.of(system).findExtension(NameCalls.class);
    return calls != null && calls.registry.equals(registry) ? calls : null;
  }

  /** Takes the place of {@link Request#send}. {@code owner} is the result of a lookup. */
  public void send(Request request, ProcessName name, @Nullable Pid owner, Object body) {
    // Lookups never show a local process that has exited.
    if (owner != null && owner.node().equals(system.node()) && queueOf(name) == null) {
      flushMonitors(name, owner);
      request.send(owner, body);
      return;
    }
    Object message = request.isolated(body);
    Key key = keyOf(name);
    NameCallQueue queue;
    do {
      queue = queues.computeIfAbsent(key, absent -> new NameCallQueue(this, absent));
    } while (!queue.reserve());
    queue.add(request, owner, message);
  }

  /** Looks a name up for a signal that cannot wait, and must not overtake its sender's calls. */
  public Optional<Pid> ownerForSignal(ProcessName name) {
    Optional<Pid> owner = registry.whereis(name);
    if (owner.isPresent()) {
      flush(name, owner.get());
    }
    return owner;
  }

  private void flush(ProcessName name, Pid owner) {
    flushMonitors(name, owner);
    NameCallQueue queue = queueOf(name);
    if (queue != null) {
      queue.flush(owner);
    }
  }

  private void flushMonitors(ProcessName name, Pid owner) {
    if (!monitors.isEmpty()) {
      monitors.flush(keyOf(name), owner);
    }
  }

  private void monitor(PendingMonitor monitor) {
    monitors.add(monitor, findAnywhere(monitor.name(), monitor.gone(), MONITOR_BUDGET));
  }

  /** Like {@link ProcessSystem#stop}, for the owner of a name. */
  public Optional<ExitReason> stop(ProcessName name, ExitReason reason, Duration timeout) {
    long startNanos = System.nanoTime();
    Supplier<Duration> rest = () -> timeout.minusNanos(System.nanoTime() - startNanos);
    Optional<ExitReason> missed = Optional.of(ExitReason.noProcess());
    Optional<Pid> known = ownerForSignal(name);
    if (known.isPresent()) {
      Optional<ExitReason> ended = system.stop(known.get(), reason, timeout);
      if (!ended.equals(missed) || reason instanceof ExitReason.NoProcess) {
        return ended;
      }
    }
    Optional<Pid> found = awaitOwner(name, known, rest.get());
    if (found.isEmpty()) {
      return missed;
    }
    flush(name, found.get());
    return system.stop(found.get(), reason, rest.get());
  }

  private Optional<Pid> awaitOwner(ProcessName name, Optional<Pid> gone, Duration timeout) {
    long nanos = Math.min(Deadlines.saturatedNanos(timeout), MONITOR_BUDGET.toNanos());
    try {
      return findAnywhere(name, gone, Duration.ofNanos(nanos))
          .toCompletableFuture()
          .get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw system.interrupted("searching for " + name);
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    }
  }

  CompletionStage<Optional<Pid>> find(ProcessName name, Optional<Pid> gone, Duration budget) {
    return or(knownWorkers.find(name, gone, budget), () -> search.find(name, gone, budget));
  }

  private CompletionStage<Optional<Pid>> findAnywhere(
      ProcessName name, Optional<Pid> gone, Duration budget) {
    return or(find(name, gone, budget), () -> otherWorkers.find(name, gone, budget));
  }

  private static CompletionStage<Optional<Pid>> or(
      CompletionStage<Optional<Pid>> first, Supplier<CompletionStage<Optional<Pid>>> second) {
    return first.thenCompose(owner -> owner.isPresent() ? first : second.get());
  }

  private @Nullable NameCallQueue queueOf(ProcessName name) {
    return queues.get(keyOf(name));
  }

  private Key keyOf(ProcessName name) {
    return new Key(system.currentSender(), name);
  }
}
