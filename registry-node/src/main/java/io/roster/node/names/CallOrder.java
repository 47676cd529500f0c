package io.roster.node.names;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.Waits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a call on a name only when its caller's earlier calls on that name have a result.
 * Thread-safe.
 *
 * <p>No engine could keep that order, because each call goes to the node of its process. A caller
 * is a process, whose handlers may run on different threads, or else a thread.
 */
final class CallOrder {

  /** The most unhurried calls that another request can find before it. */
  static final int UNHURRIED_MAX = 256;

  /** Further unhurried calls start at once. */
  static final int BACKLOG_MAX = 200_000;

  private record Key(Object caller, ProcessName name) {}

  private final ProcessSystem system;

  /** The latest call that has no result yet. Only its caller adds a key. */
  private final Map<Key, CompletableFuture<?>> latest = new ConcurrentHashMap<>();

  private final AtomicInteger waiting = new AtomicInteger();

  private final Executor executor;

  // Guarded by this.
  private final SequencedMap<Key, CompletableFuture<Boolean>> backlog = new LinkedHashMap<>();
  private int unhurried;

  /** {@code executor} starts the calls of the backlog. */
  CallOrder(ProcessSystem system, Executor executor) {
    this.system = system;
    this.executor = executor;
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
    CompletableFuture<?> earlier = hurried(key);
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

  /**
   * Like {@link #submit}, for a call that nobody waits for. A mass of them must not delay other
   * requests, so most wait in a backlog, until their turn or their caller's next call on that name.
   */
  <T> void submitUnhurried(ProcessName name, Supplier<CompletableFuture<T>> call) {
    ProcessRuntime.of(system).onEffect();
    var turn = new CompletableFuture<Boolean>();
    var _ =
        submit(name, () -> turn.thenCompose(_ -> call.get()))
            .whenCompleteAsync((_, _) -> startNext(), executor);
    synchronized (this) {
      if (unhurried >= UNHURRIED_MAX && backlog.size() < BACKLOG_MAX) {
        backlog.put(keyOf(name), turn);
        return;
      }
      unhurried++;
    }
    turn.complete(true);
  }

  private void startNext() {
    CompletableFuture<Boolean> turn;
    synchronized (this) {
      if (unhurried > UNHURRIED_MAX || backlog.isEmpty()) {
        unhurried--;
        return;
      }
      turn = backlog.pollFirstEntry().getValue();
    }
    turn.complete(true);
  }

  /** Returns the latest call that has no result, after taking it out of the backlog. */
  private @Nullable CompletableFuture<?> hurried(Key key) {
    CompletableFuture<?> result = latest.get(key);
    if (result != null) {
      leaveBacklog(key).ifPresent(turn -> turn.complete(true));
    }
    return result;
  }

  private synchronized Optional<CompletableFuture<Boolean>> leaveBacklog(Key key) {
    var turn = Optional.ofNullable(backlog.remove(key));
    unhurried += turn.isPresent() ? 1 : 0;
    return turn;
  }

  /** Blocks until the current caller's calls have a result. Returns false if they still lack it. */
  boolean awaitEarlier(ProcessName name, Duration timeout) {
    CompletableFuture<?> earlier = hurried(keyOf(name));
    return earlier == null || Waits.await(earlier.handle((_, _) -> true), timeout, false);
  }

  private Key keyOf(ProcessName name) {
    return new Key(
        system.current().<Object>map(ProcessContext::pid).orElseGet(Thread::currentThread), name);
  }
}
