package io.roster.node.fleet.internal.activation;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides what happens to each message of a process that exits in order. */
final class ExitMessages {
  private static final ExitReason WRITE_UNCERTAIN =
      new ExitReason.Shutdown("replaced during a write that may have been stored");

  /** Senders that use the pid can keep a moving process busy for only so many rounds. */
  private static final int ROUNDS_MAX = 8;

  private final WorkerLoop<?> loop;
  private final CallerPort callers;
  private final NextStep last;
  private int rounds;

  /** Null until the messages are passed on. */
  private volatile @Nullable List<ShardEnvelope> unhandled;

  ExitMessages(WorkerLoop<?> loop, NextStep last) {
    this.loop = loop;
    this.last = last;
    callers = loop.process.callers();
  }

  /** Runs in the process, which then exits. */
  void passOnMessages() {
    if (last instanceof NextStep.Move(Pid to)) {
      boolean mayHaveWaited = loop.held.hasCharges();
      for (Object item = loop.held.next(callers); item != null; item = loop.held.next(callers)) {
        if (item instanceof Signal.Message message) {
          callers.forward(message, to);
        }
      }
      // The exit forwards the mailbox too, but cannot wait for the link.
      if (mayHaveWaited && !loop.process.isMailboxEmpty() && ++rounds < ROUNDS_MAX) {
        loop.send(this::passOnMessages);
        return;
      }
      unhandled = List.of();
      loop.process.exit(new ExitReason.Moved(to), loop.handlers.thrown());
    } else if (last instanceof NextStep.Exit exit) {
      unhandled = takeBackAll(exit);
      loop.process.exit(exit.reason(), loop.handlers.thrown());
    }
  }

  private List<ShardEnvelope> takeBackAll(NextStep.Exit exit) {
    loop.output
        .forget(exit.uncertain())
        .forEach(call -> callers.failIfAwaited(call, WRITE_UNCERTAIN));
    var envelopes = new ArrayList<ShardEnvelope>();
    for (Signal.Message done : loop.output.drop(0)) {
      if (isCall(done) && (done.monitor() == null || loop.activation.shard.takesEnvelopes())) {
        callers.failIfAwaited(done, WRITE_UNCERTAIN);
      } else {
        takeBack(done, exit, true).ifPresent(envelopes::add);
      }
    }
    var _ = loop.held.keepOnlyOthers();
    loop.held.drain().forEach(message -> takeBack(message, exit, false).ifPresent(envelopes::add));
    return envelopes;
  }

  /** As in OTP, a process that has stopped itself loses its casts. */
  private Optional<ShardEnvelope> takeBack(
      Signal.Message message, NextStep.Exit exit, boolean wasHandled) {
    Optional<String> refusal = loop.starter.refusal();
    if (refusal.isPresent() && isCall(message)) {
      callers
          .callerOf(message)
          .ifPresent(
              call -> {
                if (wasHandled) {
                  callers.fail(call, WRITE_UNCERTAIN);
                } else {
                  callers.refuse(call, refusal.get());
                }
              });
      return Optional.empty();
    }
    boolean keepsCasts = exit.isReplaced() || exit.reason().equals(Ending.PASSIVATED);
    return message.monitor() != null || keepsCasts
        ? callers.takeBack(message, wasHandled)
        : Optional.empty();
  }

  static boolean isCall(Signal.Message message) {
    return message.monitor() != null || message.hasDeadline();
  }

  /** What the next activation gets first. */
  List<ShardEnvelope> unhandled() {
    return Objects.requireNonNullElse(unhandled, List.of());
  }

  boolean hasForwarded() {
    return last instanceof NextStep.Move && unhandled != null;
  }

  boolean maySend() {
    return last instanceof NextStep.Exit exit && !exit.isReplaced();
  }
}
