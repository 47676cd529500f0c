package io.roster.net.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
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
 * Reads frames as {@link MessageWriter} writes them: the same fields in the same order. For
 * anything else, such as a field of a later version, it returns null, and the generated parser has
 * to read the frame. Confined to one thread.
 */
final class MessageReader {

  private final NodeId self;
  private final NodeId peer;
  private final CodedInputStream in;

  /** The next field's; zero at the end of what is being read. */
  private int tag;

  private MessageReader(NodeId self, NodeId peer, CodedInputStream in) {
    this.self = self;
    this.peer = peer;
    this.in = in;
  }

  static @Nullable SignalEnvelope read(NodeId self, NodeId peer, ByteString frame)
      throws IOException, WireException {
    var in = frame.newCodedInput();
    in.enableAliasing(true);
    return new MessageReader(self, peer, in).readFrame();
  }

  private static int varint(int field) {
    return (field << 3) | WireFormat.WIRETYPE_VARINT;
  }

  private static int fixed(int field) {
    return (field << 3) | WireFormat.WIRETYPE_FIXED64;
  }

  private static int delimited(int field) {
    return (field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  private void next() throws IOException {
    tag = in.readTag();
  }

  private @Nullable SignalEnvelope readFrame() throws IOException, WireException {
    next();
    long from = readNumber(SignalFrame.FROM_FIELD_NUMBER);
    String traceparent = readText(SignalFrame.TRACEPARENT_FIELD_NUMBER);
    Destination to = readDestination();
    if (to == null || tag != delimited(SignalFrame.MESSAGE_FIELD_NUMBER)) {
      return null;
    }
    int outer = in.pushLimit(in.readRawVarint32());
    Content.Body body = readBody();
    if (body == null) {
      return null;
    }
    in.popLimit(outer);
    return in.isAtEnd() ? new SignalEnvelope(from, Optional.of(to), body, traceparent) : null;
  }

  private long readNumber(int field) throws IOException {
    if (tag != varint(field)) {
      return 0;
    }
    long value = in.readUInt64();
    next();
    return value;
  }

  private String readText(int field) throws IOException {
    if (tag != delimited(field)) {
      return "";
    }
    String value = in.readStringRequireUtf8();
    next();
    return value;
  }

  private @Nullable Destination readDestination() throws IOException, WireException {
    if (tag == delimited(SignalFrame.NAME_FIELD_NUMBER)) {
      String name = readText(SignalFrame.NAME_FIELD_NUMBER);
      return new Named(IdentityWire.processName(name), self.name());
    }
    boolean isPid = tag == delimited(SignalFrame.PID_FIELD_NUMBER);
    if (!isPid && tag != delimited(SignalFrame.ALIAS_FIELD_NUMBER)) {
      return null;
    }
    int outer = in.pushLimit(in.readRawVarint32());
    next();
    if (tag != fixed(Local.INCARNATION_FIELD_NUMBER)) {
      return null;
    }
    long incarnation = in.readFixed64();
    next();
    long id = readNumber(Local.ID_FIELD_NUMBER);
    if (tag != 0) {
      return null;
    }
    in.popLimit(outer);
    next();
    var node =
        incarnation == self.incarnation()
            ? self
            : IdentityWire.nodeId(self.name().value(), incarnation);
    return isPid ? new Pid(node, id) : new Alias(node, id);
  }

  private Content.@Nullable Body readBody() throws IOException, WireException {
    next();
    String type = readText(Body.TYPE_FIELD_NUMBER);
    if (tag != delimited(Body.VALUE_FIELD_NUMBER)) {
      return null;
    }
    ByteString value = in.readBytes();
    next();
    Optional<Alias> replyTo = Optional.empty();
    if (tag == delimited(Body.REPLY_TO_FIELD_NUMBER)) {
      Alias alias = readReplyTo();
      if (alias == null) {
        return null;
      }
      replyTo = Optional.of(alias);
    }
    long budgetMillis = readNumber(Body.BUDGET_MILLIS_FIELD_NUMBER);
    long monitor = readNumber(Body.MONITOR_FIELD_NUMBER);
    boolean isFromClient = readNumber(Body.FROM_CLIENT_FIELD_NUMBER) != 0;
    return tag == 0
        ? new Content.Body(
            type, value, replyTo, budgetMillis, SignalWire.monitor((int) monitor), isFromClient)
        : null;
  }

  private @Nullable Alias readReplyTo() throws IOException, WireException {
    int outer = in.pushLimit(in.readRawVarint32());
    next();
    if (tag != delimited(io.roster.proto.identity.Alias.NODE_FIELD_NUMBER)) {
      return null;
    }
    int alias = in.pushLimit(in.readRawVarint32());
    next();
    String name = readText(io.roster.proto.identity.NodeId.NAME_FIELD_NUMBER);
    if (tag != fixed(io.roster.proto.identity.NodeId.INCARNATION_FIELD_NUMBER)) {
      return null;
    }
    long incarnation = in.readFixed64();
    if (!in.isAtEnd()) {
      return null;
    }
    in.popLimit(alias);
    next();
    long id = readNumber(io.roster.proto.identity.Alias.ID_FIELD_NUMBER);
    if (tag != 0) {
      return null;
    }
    in.popLimit(outer);
    next();
    boolean isPeer = incarnation == peer.incarnation() && name.equals(peer.name().value());
    return new Alias(isPeer ? peer : IdentityWire.nodeId(name, incarnation), id);
  }
}
