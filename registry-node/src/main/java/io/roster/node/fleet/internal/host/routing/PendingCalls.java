package io.roster.node.fleet.internal.host.routing;

import io.roster.core.server.CallFailure;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Limits the calls for which no thread waits, and ends them with the node. Thread-safe. */
final class PendingCalls {

  private static final int PENDING_MAX = 65_536;

  private final Set<Consumer<CallFailure>> calls = ConcurrentHashMap.newKeySet();
  private final Semaphore capacity = new Semaphore(PENDING_MAX);
  private volatile @Nullable String closedBecause;

  /** Adds a call that can be failed, or returns why it must not be sent. */
  Optional<CallFailure> add(Consumer<CallFailure> call) {
    if (!capacity.tryAcquire()) {
      return Optional.of(new CallFailure.Overloaded(null, PENDING_MAX));
    }
    calls.add(call);
    String reason = closedBecause;
    return reason != null && remove(call)
        ? Optional.of(new CallFailure.NotSent(reason))
        : Optional.empty();
  }

  /** Returns false if the call has ended already. */
  boolean remove(Consumer<CallFailure> call) {
    boolean wasPending = calls.remove(call);
    if (wasPending) {
      capacity.release();
    }
    return wasPending;
  }

  void close(String reason) {
    closedBecause = reason;
    calls.forEach(call -> call.accept(new CallFailure.Unknown(reason)));
  }
}
