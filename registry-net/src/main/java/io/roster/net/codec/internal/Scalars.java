package io.roster.net.codec.internal;

import static com.google.protobuf.CodedOutputStream.encodeZigZag64;

import com.google.protobuf.WireFormat;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes numbers, strings and bytes. */
public enum Scalars implements ValueCodec {
  BOOLEAN(Boolean.class, WireFormat.WIRETYPE_VARINT, false),
  BYTE(Byte.class, WireFormat.WIRETYPE_VARINT, (byte) 0),
  SHORT(Short.class, WireFormat.WIRETYPE_VARINT, (short) 0),
  CHAR(Character.class, WireFormat.WIRETYPE_VARINT, (char) 0),
  INT(Integer.class, WireFormat.WIRETYPE_VARINT, 0),
  LONG(Long.class, WireFormat.WIRETYPE_VARINT, 0L),
  FLOAT(Float.class, WireFormat.WIRETYPE_FIXED32, 0f),
  DOUBLE(Double.class, WireFormat.WIRETYPE_FIXED64, 0d),
  STRING(String.class, WireFormat.WIRETYPE_LENGTH_DELIMITED, ""),
  BYTES(byte[].class, WireFormat.WIRETYPE_LENGTH_DELIMITED, new byte[0]),
  UNIQUE_ID(UUID.class, WireFormat.WIRETYPE_LENGTH_DELIMITED, null),
  NODE_NAME(NodeName.class, WireFormat.WIRETYPE_LENGTH_DELIMITED, null),
  PROCESS_NAME(ProcessName.class, WireFormat.WIRETYPE_LENGTH_DELIMITED, null);

  public static final Map<Class<?>, Scalars> BY_TYPE =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(it -> it.type, it -> it));

  private final Class<?> type;
  private final int wireType;

  @SuppressWarnings("ImmutableEnumChecker") // numbers, a string and an empty array
  private final Optional<Object> absent;

  Scalars(Class<?> type, int wireType, @Nullable Object absent) {
    this.type = type;
    this.wireType = wireType;
    this.absent = Optional.ofNullable(absent);
  }

  @Override
  public int wireType() {
    return wireType;
  }

  @Override
  public Optional<Object> absent() {
    return absent;
  }

  @Override
  public void write(WireWriter out, Object value) throws CodecException {
    switch (this) {
      case BOOLEAN -> out.varint((boolean) value ? 1 : 0);
      case BYTE -> out.varint(encodeZigZag64((byte) value));
      case SHORT -> out.varint(encodeZigZag64((short) value));
      case CHAR -> out.varint((char) value);
      case INT -> out.varint(encodeZigZag64((int) value));
      case LONG -> out.varint(encodeZigZag64((long) value));
      case FLOAT -> out.fixed32(Float.floatToRawIntBits((float) value));
      case DOUBLE -> out.fixed64(Double.doubleToRawLongBits((double) value));
      case STRING -> out.string((String) value);
      case BYTES -> out.bytes((byte[]) value);
      case UNIQUE_ID -> out.bytes(toBytes((UUID) value));
      case NODE_NAME -> out.string(((NodeName) value).value());
      case PROCESS_NAME -> out.string(((ProcessName) value).value());
    }
  }

  @Override
  public Object read(WireReader reader) throws CodecException, IOException {
    var in = reader.in();
    return switch (this) {
      case BOOLEAN -> in.readBool();
      case BYTE -> (byte) inRange(in.readSInt64(), Byte.MIN_VALUE, Byte.MAX_VALUE);
      case SHORT -> (short) inRange(in.readSInt64(), Short.MIN_VALUE, Short.MAX_VALUE);
      case CHAR -> (char) inRange(in.readUInt64(), Character.MIN_VALUE, Character.MAX_VALUE);
      case INT -> (int) inRange(in.readSInt64(), Integer.MIN_VALUE, Integer.MAX_VALUE);
      case LONG -> in.readSInt64();
      case FLOAT -> in.readFloat();
      case DOUBLE -> in.readDouble();
      case STRING -> in.readStringRequireUtf8();
      case BYTES -> in.readByteArray();
      case UNIQUE_ID -> toUuid(in.readByteArray());
      case NODE_NAME -> new NodeName(in.readStringRequireUtf8());
      case PROCESS_NAME -> new ProcessName(in.readStringRequireUtf8());
    };
  }

  @Override
  public boolean isImmutable() {
    return this != BYTES;
  }

  @Override
  public boolean canChange(Object value) {
    return this == BYTES && ((byte[]) value).length > 0;
  }

  @Override
  public Object copy(Copier copier, Object value) {
    return canChange(value) ? ((byte[]) value).clone() : value;
  }

  private static byte[] toBytes(UUID id) {
    return ByteBuffer.allocate(16)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  private static UUID toUuid(byte[] bytes) throws CodecException {
    if (bytes.length != 16) {
      throw new CodecException(Kind.MALFORMED, "expected a UUID of 16 bytes, got: " + bytes.length);
    }
    var buffer = ByteBuffer.wrap(bytes);
    return new UUID(buffer.getLong(), buffer.getLong());
  }

  private static long inRange(long value, long min, long max) throws CodecException {
    if (value < min || value > max) {
      throw new CodecException(
          Kind.MALFORMED, "expected a number from " + min + " to " + max + ", got: " + value);
    }
    return value;
  }
}
