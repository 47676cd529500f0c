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
final class Departure {
  private static final ExitReason WRITE_UNCERTAIN =
      new ExitReason.Shutdown("replaced during a write that may have been stored");

  private final WorkerLoop<?> loop;
  private final Callers callers;
  private final Step last;

  /** Null until the messages are passed on. */
  private volatile @Nullable List<Parcel> unhandled;

  Departure(WorkerLoop<?> loop, Step last) {
    this.loop = loop;
    this.last = last;
    callers = loop.process.callers();
  }

  /** Runs in the process, which then exits. */
  void passOnMessages() {
    if (last instanceof Step.Move(Pid to)) {
      loop.held.drain().forEach(message -> callers.forward(message, to));
      unhandled = List.of();
      loop.process.exit(new ExitReason.Moved(to), loop.handlers.thrown());
    } else if (last instanceof Step.Exit exit) {
      unhandled = takeBackAll(exit);
      loop.process.exit(exit.reason(), loop.handlers.thrown());
    }
  }

  private List<Parcel> takeBackAll(Step.Exit exit) {
    loop.output
        .forget(exit.uncertain())
        .forEach(call -> callers.failIfAwaited(call, WRITE_UNCERTAIN));
    var parcels = new ArrayList<Parcel>();
    for (Signal.Message done : loop.output.drop(0)) {
      if (isCall(done) && (done.monitor() == null || loop.activation.shard.takesParcels())) {
        callers.failIfAwaited(done, WRITE_UNCERTAIN);
      } else {
        takeBack(done, exit, true).ifPresent(parcels::add);
      }
    }
    var _ = loop.held.keepOnlyOthers();
    loop.held.drain().forEach(message -> takeBack(message, exit, false).ifPresent(parcels::add));
    return parcels;
  }

  /** As in OTP, a process that has stopped itself loses its casts. */
  private Optional<Parcel> takeBack(Signal.Message message, Step.Exit exit, boolean wasHandled) {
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

  private static boolean isCall(Signal.Message message) {
    return message.monitor() != null || message.hasDeadline();
  }

  /** What the next activation gets first. */
  List<Parcel> unhandled() {
    return Objects.requireNonNullElse(unhandled, List.of());
  }

  boolean hasForwarded() {
    return last instanceof Step.Move && unhandled != null;
  }

  boolean maySend() {
    return last instanceof Step.Exit exit && !exit.isReplaced();
  }
}
