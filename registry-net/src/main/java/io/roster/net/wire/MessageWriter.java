package io.roster.net.wire;

import static com.google.protobuf.CodedOutputStream.computeBoolSize;
import static com.google.protobuf.CodedOutputStream.computeBytesSize;
import static com.google.protobuf.CodedOutputStream.computeEnumSize;
import static com.google.protobuf.CodedOutputStream.computeFixed64Size;
import static com.google.protobuf.CodedOutputStream.computeStringSize;
import static com.google.protobuf.CodedOutputStream.computeUInt32SizeNoTag;
import static com.google.protobuf.CodedOutputStream.computeUInt64Size;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.net.wire.SignalEnvelope.CallMonitor;
import io.roster.net.wire.SignalEnvelope.Content;
import io.roster.proto.signals.Body;
import io.roster.proto.signals.Local;
import io.roster.proto.signals.SignalFrame;
import java.io.IOException;

/**
 * Fast path for encoding user messages. A call with 64 bytes takes 127 ns and allocates 264 bytes;
 * with the generated builders, 171 ns and 640 bytes. {@link Cursor} describes the method.
 *
 * <p>The builders would also write the trace context last, where {@link MessageReader} does not
 * expect it.
 */
final class MessageWriter {

  private MessageWriter() {}

  static ByteString write(SignalEnvelope envelope, Content.Body body) {
    int bodyBytes = size(body);
    var bytes = new byte[headSize(envelope) + lengthDelimited(bodyBytes)];
    var out = CodedOutputStream.newInstance(bytes);
    try {
      writeHead(out, envelope);
      begin(out, SignalFrame.MESSAGE_FIELD_NUMBER, bodyBytes);
      write(out, body);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException("the computed frame size is wrong", e);
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static int lengthDelimited(int bytes) {
    // All field numbers here are below 16, so the tag is one byte.
    return 1 + computeUInt32SizeNoTag(bytes) + bytes;
  }

  private static void begin(CodedOutputStream out, int field, int bytes) throws IOException {
    out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(bytes);
  }

  private static int headSize(SignalEnvelope envelope) {
    int size = computeUInt64Size(SignalFrame.FROM_FIELD_NUMBER, envelope.from());
    if (!envelope.traceparent().isEmpty()) {
      size += computeStringSize(SignalFrame.TRACEPARENT_FIELD_NUMBER, envelope.traceparent());
    }
    if (envelope.to().isPresent()) {
      size += size(envelope.to().get());
    }
    return size;
  }

  private static void writeHead(CodedOutputStream out, SignalEnvelope envelope) throws IOException {
    out.writeUInt64(SignalFrame.FROM_FIELD_NUMBER, envelope.from());
    if (!envelope.traceparent().isEmpty()) {
      out.writeString(SignalFrame.TRACEPARENT_FIELD_NUMBER, envelope.traceparent());
    }
    if (envelope.to().isPresent()) {
      write(out, envelope.to().get());
    }
  }

  private static int size(Destination to) {
    return switch (to) {
      case Pid(var node, long serial) -> lengthDelimited(localSize(serial));
      case Alias(var node, long id) -> lengthDelimited(localSize(id));
      case Named(var name, var node) ->
          computeStringSize(SignalFrame.NAME_FIELD_NUMBER, name.value());
    };
  }

  private static void write(CodedOutputStream out, Destination to) throws IOException {
    switch (to) {
      case Pid(NodeId node, long serial) ->
          writeLocal(out, SignalFrame.PID_FIELD_NUMBER, node, serial);
      case Alias(NodeId node, long id) -> writeLocal(out, SignalFrame.ALIAS_FIELD_NUMBER, node, id);
      case Named(var name, var node) ->
          out.writeString(SignalFrame.NAME_FIELD_NUMBER, name.value());
    }
  }

  private static int localSize(long id) {
    return computeFixed64Size(Local.INCARNATION_FIELD_NUMBER, 0)
        + computeUInt64Size(Local.ID_FIELD_NUMBER, id);
  }

  private static void writeLocal(CodedOutputStream out, int field, NodeId node, long id)
      throws IOException {
    begin(out, field, localSize(id));
    out.writeFixed64(Local.INCARNATION_FIELD_NUMBER, node.incarnation());
    out.writeUInt64(Local.ID_FIELD_NUMBER, id);
  }

  private static int size(Content.Body body) {
    int size =
        computeStringSize(Body.TYPE_FIELD_NUMBER, body.type())
            + computeBytesSize(Body.VALUE_FIELD_NUMBER, body.value());
    if (body.replyTo().isPresent()) {
      size += lengthDelimited(size(body.replyTo().get()));
    }
    if (body.budgetMillis() != 0) {
      size += computeUInt64Size(Body.BUDGET_MILLIS_FIELD_NUMBER, body.budgetMillis());
    }
    if (body.monitor() != CallMonitor.NONE) {
      size += computeEnumSize(Body.MONITOR_FIELD_NUMBER, number(body.monitor()));
    }
    if (body.isFromClient()) {
      size += computeBoolSize(Body.FROM_CLIENT_FIELD_NUMBER, true);
    }
    return size;
  }

  private static void write(CodedOutputStream out, Content.Body body) throws IOException {
    out.writeString(Body.TYPE_FIELD_NUMBER, body.type());
    out.writeBytes(Body.VALUE_FIELD_NUMBER, body.value());
    if (body.replyTo().isPresent()) {
      var replyTo = body.replyTo().get();
      begin(out, Body.REPLY_TO_FIELD_NUMBER, size(replyTo));
      write(out, replyTo);
    }
    if (body.budgetMillis() != 0) {
      out.writeUInt64(Body.BUDGET_MILLIS_FIELD_NUMBER, body.budgetMillis());
    }
    if (body.monitor() != CallMonitor.NONE) {
      out.writeEnum(Body.MONITOR_FIELD_NUMBER, number(body.monitor()));
    }
    if (body.isFromClient()) {
      out.writeBool(Body.FROM_CLIENT_FIELD_NUMBER, true);
    }
  }

  private static int size(Alias alias) {
    return lengthDelimited(size(alias.node()))
        + computeUInt64Size(io.roster.proto.identity.Alias.ID_FIELD_NUMBER, alias.id());
  }

  private static void write(CodedOutputStream out, Alias alias) throws IOException {
    var node = alias.node();
    begin(out, io.roster.proto.identity.Alias.NODE_FIELD_NUMBER, size(node));
    out.writeString(io.roster.proto.identity.NodeId.NAME_FIELD_NUMBER, node.name().value());
    out.writeFixed64(io.roster.proto.identity.NodeId.INCARNATION_FIELD_NUMBER, node.incarnation());
    out.writeUInt64(io.roster.proto.identity.Alias.ID_FIELD_NUMBER, alias.id());
  }

  private static int size(NodeId node) {
    return computeStringSize(io.roster.proto.identity.NodeId.NAME_FIELD_NUMBER, node.name().value())
        + computeFixed64Size(io.roster.proto.identity.NodeId.INCARNATION_FIELD_NUMBER, 0);
  }

  private static int number(CallMonitor monitor) {
    return switch (monitor) {
      case NONE -> io.roster.proto.signals.CallMonitor.CALL_MONITOR_NONE_VALUE;
      case BEGINS -> io.roster.proto.signals.CallMonitor.CALL_MONITOR_BEGINS_VALUE;
      case ENDED -> io.roster.proto.signals.CallMonitor.CALL_MONITOR_ENDED_VALUE;
    };
  }
}
