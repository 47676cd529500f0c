package io.roster.node.fleet.internal.activation;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Decides what happens to each message of a process that exits in order. */
record ExitMessages(NextStep.Exit exit, CallerPort callers, HeldMessages held, HeldOutput output) {
  private static final ExitReason WRITE_UNCERTAIN =
      new ExitReason.Shutdown("replaced during a write that may have been stored");

  /** Senders that use the pid can keep a moving process busy for only so many rounds. */
  private static final int ROUNDS_MAX = 8;

  /**
   * Forwards the held messages of a worker that moves. Returns whether a further round should take
   * those in the mailbox: the exit forwards them too, but cannot wait for the link.
   */
  boolean forwardAll(Pid to, int round) {
    boolean mayHaveWaited = held.hasCharges();
    for (Object item = held.next(callers); item != null; item = held.next(callers)) {
      if (item instanceof Signal.Message message) {
        callers.forward(message, to);
      }
    }
    return mayHaveWaited && round < ROUNDS_MAX;
  }

  /** Returns what the next activation gets first. {@code refusal} is that of a failed start. */
  List<ShardEnvelope> takeBackAll(@Nullable String refusal, BooleanSupplier isFollowedHere) {
    output.forget(exit.uncertain()).forEach(call -> callers.failIfAwaited(call, WRITE_UNCERTAIN));
    var envelopes = new ArrayList<ShardEnvelope>();
    for (Signal.Message done : output.drop(0)) {
      if (isCall(done) && (done.monitor() == null || isFollowedHere.getAsBoolean())) {
        callers.failIfAwaited(done, WRITE_UNCERTAIN);
      } else if (isCall(done) && refusal != null) {
        callers.callerOf(done).ifPresent(call -> callers.fail(call, WRITE_UNCERTAIN));
      } else if (isKept(done)) {
        callers.takeBack(done, true).ifPresent(envelopes::add);
      }
    }
    var _ = held.keepOnlyOthers();
    for (Signal.Message message : held.drain()) {
      if (isCall(message) && refusal != null) {
        callers.callerOf(message).ifPresent(call -> callers.refuse(call, refusal));
      } else if (isKept(message)) {
        callers.takeBack(message, false).ifPresent(envelopes::add);
      }
    }
    return envelopes;
  }

  /** As in OTP, a process that has stopped itself loses its casts. */
  private boolean isKept(Signal.Message message) {
    return message.monitor() != null
        || exit.isReplaced()
        || exit.ending().cause() == Ending.Cause.PASSIVATED;
  }

  static boolean isCall(Signal.Message message) {
    return message.monitor() != null || message.hasDeadline();
  }
}
