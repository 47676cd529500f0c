package io.roster.node.names;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Starts a call on a name only when its caller's earlier calls on that name have a result.
 * Thread-safe.
 *
 * <p>No engine could keep that order, because each call goes to the node of its process. A caller
 * is a process, whose handlers may run on different threads, or else a thread.
 */
final class CallOrder {

  private record Key(Object caller, ProcessName name) {}

  private final ProcessSystem system;

  /** The latest call that has no result yet. Only its caller adds a key. */
  private final Map<Key, CompletableFuture<?>> latest = new ConcurrentHashMap<>();

  private final AtomicInteger waiting = new AtomicInteger();

  CallOrder(ProcessSystem system) {
    this.system = system;
  }

  /** The number of calls that have not started. */
  int waiting() {
    return waiting.get();
  }

  /** Whether a call of the current caller would have to wait. */
  boolean isBusy(ProcessName name) {
    CompletableFuture<?> earlier = latest.get(keyOf(name));
    return earlier != null && !earlier.isDone();
  }

  /** Runs {@code call} now, or on the thread that completes the previous one. */
  <T> CompletableFuture<T> submit(ProcessName name, Supplier<CompletableFuture<T>> call) {
    Key key = keyOf(name);
    CompletableFuture<?> earlier = latest.get(key);
    CompletableFuture<T> result;
    if (earlier == null) {
      result = call.get();
    } else {
      ProcessRuntime.of(system).onEffect();
      waiting.incrementAndGet();
      result = earlier.handle((_, _) -> waiting.decrementAndGet()).thenCompose(_ -> call.get());
    }
    latest.put(key, result);
    var _ = result.whenComplete((_, _) -> latest.remove(key, result));
    return result.copy(); // cancelling it must not start the next call
  }

  /** Blocks until the current caller's calls have a result. Returns false if they still lack it. */
  boolean awaitEarlier(ProcessName name, Duration timeout) {
    CompletableFuture<?> earlier = latest.get(keyOf(name));
    return earlier == null || Waits.await(earlier.handle((_, _) -> true), timeout, false);
  }

  private Key keyOf(ProcessName name) {
    return new Key(
        system.current().<Object>map(ProcessContext::pid).orElseGet(Thread::currentThread), name);
  }
}
