package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The parameters of a {@link WorkerMachine}.
 *
 * @param idleTimeout empty if the worker is never passivated
 * @param isUp whether an incarnation of another node is up and can use the store; false for this
 *     node
 * @param mayWriteRanges whether the store accepts a write with several ranges
 * @param offer the move that brings the worker here, if any
 */
public record WorkerSetup(
    DesiredWorker desired,
    Pid self,
    Durability durability,
    Optional<Duration> idleTimeout,
    Epochs epochs,
    Predicate<NodeId> isUp,
    BooleanSupplier mayWriteRanges,
    Optional<MoveMessage.Offer> offer) {

  /** Creates unique epochs, each greater than {@code previous}. */
  @FunctionalInterface
  public interface Epochs {
    Epoch next(Optional<Epoch> previous);

    /** The numbers follow the clock, so the number of a lost record is not reused. Thread-safe. */
    static Epochs of(NodeId node, HybridClock clock) {
      var attempts = new AtomicLong();
      return previous -> {
        long above = previous.map(epoch -> epoch.number() + 1).orElse(1L);
        return new Epoch(Math.max(above, clock.next()), node, attempts.incrementAndGet());
      };
    }
  }

  /** When a phase times out. {@code RUNNING} does so if the worker gets no message. */
  long deadlineNanos(Phase phase, long sinceNanos) {
    return phase == Phase.RUNNING && idleTimeout.isPresent()
        ? sinceNanos + idleTimeout.get().toNanos()
        : phase.deadlineNanos(sinceNanos);
  }

  ProcessName name() {
    return desired.name();
  }

  long generation() {
    return desired.generation();
  }

  /** Whether the worker may start without a record. Otherwise a missing record counts as lost. */
  boolean mayStartEmpty() {
    boolean survivesCrash = durability.holdsAnswers() || durability instanceof Durability.Interval;
    return offer.isEmpty() && (desired.isNew() || !survivesCrash);
  }

  /** Whether the message belongs to the move that started this process. */
  boolean isStartedBy(MoveMessage move) {
    return offer.isPresent() && offer.get().epoch().equals(move.epoch());
  }

  boolean mayReplace(RecordAnswer.Held held) {
    if (held.generation() != generation()) {
      return held.generation() < generation();
    }
    return switch (held.status()) {
      case OPEN -> !isUp.test(held.epoch().node());
      case CLOSED -> true;
      case ENDED -> false;
    };
  }
}
