package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.net.wire.SignalEnvelope.Content;
import io.roster.proto.signals.Body;
import io.roster.proto.signals.Local;
import io.roster.proto.signals.SignalFrame;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fast path for frames from {@link MessageWriter}. Returns null for any other fields or order; the
 * caller then uses the generated parser.
 */
final class MessageReader {

  private MessageReader() {}

  static @Nullable SignalEnvelope read(NodeId self, NodeId peer, ByteString frame)
      throws IOException, WireException {
    var in = Cursor.of(frame);
    long from = in.number(SignalFrame.FROM_FIELD_NUMBER);
    String traceparent = in.text(SignalFrame.TRACEPARENT_FIELD_NUMBER);
    Destination to = destination(in, self);
    int end = in.enter(SignalFrame.MESSAGE_FIELD_NUMBER);
    var body =
        new Content.Body(
            in.text(Body.TYPE_FIELD_NUMBER),
            in.bytes(Body.VALUE_FIELD_NUMBER),
            replyTo(in, peer),
            in.number(Body.BUDGET_MILLIS_FIELD_NUMBER),
            SignalWire.monitor((int) in.number(Body.MONITOR_FIELD_NUMBER)),
            in.number(Body.FROM_CLIENT_FIELD_NUMBER) != 0);
    return to != null && in.leave(end) && in.isComplete()
        ? new SignalEnvelope(from, Optional.of(to), body, traceparent)
        : null;
  }

  private static @Nullable Destination destination(Cursor in, NodeId self) throws WireException {
    if (in.has(SignalFrame.NAME_FIELD_NUMBER)) {
      return new Named(
          IdentityWire.processName(in.text(SignalFrame.NAME_FIELD_NUMBER)), self.name());
    }
    boolean isPid = in.has(SignalFrame.PID_FIELD_NUMBER);
    int end = in.enter(isPid ? SignalFrame.PID_FIELD_NUMBER : SignalFrame.ALIAS_FIELD_NUMBER);
    long incarnation = in.fixed(Local.INCARNATION_FIELD_NUMBER);
    long id = in.number(Local.ID_FIELD_NUMBER);
    if (!in.leave(end)) {
      return null;
    }
    var node = node(self.name().value(), incarnation, self);
    return isPid ? new Pid(node, id) : new Alias(node, id);
  }

  private static Optional<Alias> replyTo(Cursor in, NodeId peer) throws WireException {
    if (!in.has(Body.REPLY_TO_FIELD_NUMBER)) {
      return Optional.empty();
    }
    int end = in.enter(Body.REPLY_TO_FIELD_NUMBER);
    int nodeEnd = in.enter(io.roster.proto.identity.Alias.NODE_FIELD_NUMBER);
    String name = in.text(io.roster.proto.identity.NodeId.NAME_FIELD_NUMBER);
    long incarnation = in.fixed(io.roster.proto.identity.NodeId.INCARNATION_FIELD_NUMBER);
    var unused = in.leave(nodeEnd);
    long id = in.number(io.roster.proto.identity.Alias.ID_FIELD_NUMBER);
    return in.leave(end)
        ? Optional.of(new Alias(node(name, incarnation, peer), id))
        : Optional.empty();
  }

  private static NodeId node(String name, long incarnation, NodeId likely) throws WireException {
    return incarnation == likely.incarnation() && name.equals(likely.name().value())
        ? likely
        : IdentityWire.nodeId(name, incarnation);
  }
}
