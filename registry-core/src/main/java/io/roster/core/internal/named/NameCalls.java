package io.roster.core.internal.named;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.Request;
import io.roster.core.naming.NameRegistry;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls by name for a registry whose lookups can lag behind its registrations. If a name
 * has no owner, or one that has exited, its call waits for a {@link Search}. Thread-safe.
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

  final ProcessRuntime system;
  final Search search;
  final Timers timers;

  /** Each queue removes itself when its last call has ended. */
  final Map<Key, NameCallQueue> queues = new ConcurrentHashMap<>();

  private final NameRegistry registry;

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
    return calls;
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
    NameCallQueue queue = queueOf(name);
    if (queue != null) {
      owner.ifPresent(queue::flush);
    }
    return owner;
  }

  private @Nullable NameCallQueue queueOf(ProcessName name) {
    return queues.get(keyOf(name));
  }

  private Key keyOf(ProcessName name) {
    return new Key(system.currentSender(), name);
  }
}
