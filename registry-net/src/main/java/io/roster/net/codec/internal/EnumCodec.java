package io.roster.net.codec.internal;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import java.io.IOException;
import java.util.Optional;

/** Encodes a constant as its ordinal. Constants can be appended but not reordered. */
public final class EnumCodec implements ValueCodec {

  private final Class<?> type;
  private final Object[] constants;

  public EnumCodec(Class<?> type) {
    this.type = type;
    this.constants = type.getEnumConstants();
  }

  @Override
  public int wireType() {
    return WireFormat.WIRETYPE_VARINT;
  }

  @Override
  @SuppressWarnings("EnumOrdinal") // the wire format uses ordinals
  public void write(WireWriter out, Object value) throws CodecException {
    out.varint(((Enum<?>) value).ordinal());
  }

  @Override
  public Object read(WireReader in) throws CodecException, IOException {
    long position = in.in().readUInt64();
    if (position < 0 || position >= constants.length) {
      throw new CodecException(
          Kind.MALFORMED, type.getSimpleName() + " has no constant number " + position);
    }
    return constants[(int) position];
  }

  @Override
  public Optional<Object> absent() {
    return constants.length == 0 ? Optional.empty() : Optional.of(constants[0]);
  }

  @Override
  public boolean isImmutable() {
    return true;
  }

  public Class<?> type() {
    return type;
  }
}
