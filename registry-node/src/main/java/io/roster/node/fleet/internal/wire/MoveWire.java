package io.roster.node.fleet.internal.wire;

import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.proto.fleet.FleetFrame;
import io.roster.proto.fleet.MoveBacklog;
import io.roster.proto.fleet.MoveId;
import io.roster.proto.fleet.MoveOffer;
import io.roster.proto.fleet.MoveReceived;
import io.roster.proto.fleet.MoveRefused;
import io.roster.proto.fleet.MoveTaken;
import io.roster.proto.fleet.WorkerEpoch;
import java.util.ArrayList;

/** {@link MoveMessage} to its frame and back. */
final class MoveWire {

  private MoveWire() {}

  static FleetFrame encode(MoveMessage message) {
    var frame = FleetFrame.newBuilder();
    var move = id(message);
    switch (message) {
      case MoveMessage.Offer offer ->
          frame.setOffer(
              MoveOffer.newBuilder()
                  .setMove(move)
                  .setGeneration(offer.generation())
                  .setFrom(IdentityWire.toProto(offer.from())));
      case MoveMessage.Taken taken ->
          frame.setTaken(
              MoveTaken.newBuilder().setMove(move).setBy(IdentityWire.toProto(taken.by())));
      case MoveMessage.Refused refused ->
          frame.setRefused(MoveRefused.newBuilder().setMove(move).setReason(refused.reason()));
      case MoveMessage.Backlog backlog -> frame.setBacklog(encode(backlog).setMove(move));
      case MoveMessage.Received received ->
          frame.setReceived(MoveReceived.newBuilder().setMove(move).setNext(received.next()));
    }
    return frame.build();
  }

  private static MoveBacklog.Builder encode(MoveMessage.Backlog backlog) {
    var frame = MoveBacklog.newBuilder().setIndex(backlog.index()).setLast(backlog.isLast());
    for (HeldMessage message : backlog.messages()) {
      frame.addBodies(message.body()).addBudgetsMillis(message.budgetMillis());
    }
    return frame;
  }

  static MoveMessage decode(FleetFrame frame) throws WireException {
    return switch (frame.getKindCase()) {
      case OFFER -> offer(frame.getOffer());
      case TAKEN -> {
        MoveId move = frame.getTaken().getMove();
        yield new MoveMessage.Taken(
            IdentityWire.processName(move.getName()),
            epoch(move),
            IdentityWire.fromProto(frame.getTaken().getBy()));
      }
      case REFUSED -> {
        MoveId move = frame.getRefused().getMove();
        yield new MoveMessage.Refused(
            IdentityWire.processName(move.getName()), epoch(move), frame.getRefused().getReason());
      }
      case BACKLOG -> backlog(frame.getBacklog());
      case RECEIVED -> {
        MoveId move = frame.getReceived().getMove();
        yield new MoveMessage.Received(
            IdentityWire.processName(move.getName()), epoch(move), frame.getReceived().getNext());
      }
      default -> throw new WireException("expected a frame of a move, got: " + frame.getKindCase());
    };
  }

  private static MoveMessage offer(MoveOffer offer) throws WireException {
    return new MoveMessage.Offer(
        IdentityWire.processName(offer.getMove().getName()),
        epoch(offer.getMove()),
        offer.getGeneration(),
        IdentityWire.fromProto(offer.getFrom()));
  }

  private static MoveMessage backlog(MoveBacklog frame) throws WireException {
    if (frame.getIndex() < 0 || frame.getBodiesCount() != frame.getBudgetsMillisCount()) {
      throw new WireException(
          "expected a part of a backlog with a budget for each message, got: part %d, %d and %d"
              .formatted(frame.getIndex(), frame.getBodiesCount(), frame.getBudgetsMillisCount()));
    }
    var messages = new ArrayList<HeldMessage>(frame.getBodiesCount());
    for (int i = 0; i < frame.getBodiesCount(); i++) {
      messages.add(new HeldMessage(frame.getBodies(i), frame.getBudgetsMillis(i)));
    }
    return new MoveMessage.Backlog(
        IdentityWire.processName(frame.getMove().getName()),
        epoch(frame.getMove()),
        frame.getIndex(),
        messages,
        frame.getLast());
  }

  private static MoveId id(MoveMessage message) {
    Epoch epoch = message.epoch();
    return MoveId.newBuilder()
        .setName(message.name().value())
        .setEpoch(
            WorkerEpoch.newBuilder()
                .setNumber(epoch.number())
                .setNode(IdentityWire.toProto(epoch.node()))
                .setAttempt(epoch.attempt()))
        .build();
  }

  private static Epoch epoch(MoveId move) throws WireException {
    WorkerEpoch epoch = move.getEpoch();
    return new Epoch(
        epoch.getNumber(), IdentityWire.fromProto(epoch.getNode()), epoch.getAttempt());
  }
}
