package io.roster.net.codec.internal.type;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** Delegates to a generated protobuf class. */
public record ProtobufCodec(Parser<? extends MessageLite> parser, boolean isRecursive)
    implements MessageBody {

  static ProtobufCodec of(Class<?> type) {
    try {
      var instance = (MessageLite) type.getMethod("getDefaultInstance").invoke(null);
      return new ProtobufCodec(
          instance.getParserForType(),
          !(instance instanceof Message message)
              || isRecursive(message.getDescriptorForType(), new HashMap<>()));
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw new IllegalArgumentException(
          "expected a generated protobuf message, got: " + type.getName(), e);
    }
  }

  /** {@code isOpen} has the visited types, with true for those on the current path. */
  private static boolean isRecursive(Descriptor type, Map<Descriptor, Boolean> isOpen) {
    Boolean known = isOpen.putIfAbsent(type, true);
    if (known != null) {
      return known;
    }
    boolean hasCycle =
        type.getFields().stream()
            .filter(field -> field.getJavaType() == JavaType.MESSAGE)
            .anyMatch(field -> isRecursive(field.getMessageType(), isOpen));
    isOpen.put(type, false);
    return hasCycle;
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    var message = (MessageLite) value;
    if (!message.isInitialized()) {
      throw new CodecException(
          CodecException.Kind.NOT_ENCODABLE, "expected all required protobuf fields, got: some");
    }
    out.requireRoom(message.getSerializedSize());
    ByteString bytes = out.isCanonical() ? withSortedMaps(message) : message.toByteString();
    if (isRecursive && out.state() == null) {
      try {
        var unused = parser.parseFrom(bytes); // only the parser limits the depth
      } catch (InvalidProtocolBufferException e) {
        throw new CodecException(CodecException.Kind.LIMIT, String.valueOf(e.getMessage()), e);
      }
    }
    out.raw(bytes);
  }

  private static ByteString withSortedMaps(MessageLite message) {
    var bytes = new byte[message.getSerializedSize()];
    var out = CodedOutputStream.newInstance(bytes);
    out.useDeterministicSerialization();
    try {
      message.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException("invariant: the array has the message's size", e);
    }
    return ByteString.copyFrom(bytes);
  }

  @Override
  public boolean isImmutable() {
    return true;
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    // Its parser cannot be stopped, and does not tell what it makes.
    in.countHeap(in.bytesLeft());
    var rest = CodedInputStream.newInstance(in.in().readRawBytes(in.bytesLeft()));
    if (!in.isLimited()) {
      rest.setRecursionLimit(Integer.MAX_VALUE);
    }
    try {
      MessageLite message = parser.parseFrom(rest);
      rest.checkLastTagWas(0);
      return message;
    } catch (InvalidProtocolBufferException e) {
      throw new CodecException(
          CodecException.Kind.MALFORMED, "expected a protobuf message: " + e.getMessage(), e);
    }
  }
}
