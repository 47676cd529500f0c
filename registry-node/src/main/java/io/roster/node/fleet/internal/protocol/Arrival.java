package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.protocol.MoveMessage.Backlog;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import java.util.Optional;
import java.util.function.Predicate;

/** The target's side of the move that started a process: its progress, and its replies. */
final class Arrival {
  private final WorkerSetup setup;
  private boolean isOver;

  /** The index of the next backlog frame. */
  private int expected;

  Arrival(WorkerSetup setup) {
    this.setup = setup;
  }

  /** Empty if no move has started the process, or once it handles messages. */
  Optional<Offer> offer() {
    return setup.offer().filter(_ -> !isOver);
  }

  boolean isFrom(Predicate<NodeId> source) {
    return offer().filter(offer -> source.test(offer.from().node())).isPresent();
  }

  void finish() {
    isOver = true;
  }

  /** Returns false for a frame that is repeated or early. */
  boolean accept(Backlog part) {
    boolean isNext = part.index() == expected;
    expected += isNext ? 1 : 0;
    return isNext;
  }

  WorkerEffect taken() {
    return reply(new MoveMessage.Taken(setup.name(), source().epoch(), setup.self()));
  }

  WorkerEffect received() {
    return reply(new MoveMessage.Received(setup.name(), source().epoch(), expected));
  }

  static WorkerEffect refused(Offer offer, String reason) {
    return new WorkerEffect.Send(offer.from().node(), offer.refused(reason));
  }

  private WorkerEffect reply(MoveMessage message) {
    return new WorkerEffect.Send(source().from().node(), message);
  }

  private Offer source() {
    return setup.offer().orElseThrow();
  }
}
