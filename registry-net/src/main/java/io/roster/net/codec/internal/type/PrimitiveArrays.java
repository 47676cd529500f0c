package io.roster.net.codec.internal.type;

import com.google.common.collect.Maps;
import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes an array of primitives as bytes: little-endian, with a fixed width per element. */
public enum PrimitiveArrays implements ValueCodec {
  BOOLEANS("Booleans", boolean.class, 1),
  SHORTS("Shorts", short.class, Short.BYTES),
  CHARS("Chars", char.class, Character.BYTES),
  INTS("Ints", int.class, Integer.BYTES),
  LONGS("Longs", long.class, Long.BYTES),
  FLOATS("Floats", float.class, Float.BYTES),
  DOUBLES("Doubles", double.class, Double.BYTES);

  public static final Map<Class<?>, PrimitiveArrays> BY_TYPE =
      Maps.uniqueIndex(List.of(values()), codec -> codec.component.arrayType());

  final String alias;
  private final Class<?> component;
  private final int width;

  PrimitiveArrays(String alias, Class<?> component, int width) {
    this.alias = alias;
    this.component = component;
    this.width = width;
  }

  @Override
  public int wireType() {
    return WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  @Override
  public void write(WireWriter out, Object value) throws CodecException {
    long size = (long) Array.getLength(value) * width;
    out.requireRoom(size);
    var bytes = new byte[(int) size];
    var buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    switch (this) {
      case BOOLEANS -> {
        for (boolean flag : (boolean[]) value) {
          buffer.put((byte) (flag ? 1 : 0));
        }
      }
      case SHORTS -> buffer.asShortBuffer().put((short[]) value);
      case CHARS -> buffer.asCharBuffer().put((char[]) value);
      case INTS -> buffer.asIntBuffer().put((int[]) value);
      case LONGS -> buffer.asLongBuffer().put((long[]) value);
      case FLOATS -> buffer.asFloatBuffer().put((float[]) value);
      case DOUBLES -> buffer.asDoubleBuffer().put((double[]) value);
    }
    out.bytes(bytes);
  }

  @Override
  public Object read(WireReader in) throws CodecException, IOException {
    byte[] bytes = in.in().readByteArray();
    if (bytes.length % width != 0) {
      throw new CodecException(
          Kind.MALFORMED, "expected a multiple of " + width + " bytes, got: " + bytes.length);
    }
    Object array = Array.newInstance(component, bytes.length / width);
    var buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    switch (this) {
      case BOOLEANS -> {
        for (int i = 0; i < bytes.length; i++) {
          ((boolean[]) array)[i] = bytes[i] != 0;
        }
      }
      case SHORTS -> buffer.asShortBuffer().get((short[]) array);
      case CHARS -> buffer.asCharBuffer().get((char[]) array);
      case INTS -> buffer.asIntBuffer().get((int[]) array);
      case LONGS -> buffer.asLongBuffer().get((long[]) array);
      case FLOATS -> buffer.asFloatBuffer().get((float[]) array);
      case DOUBLES -> buffer.asDoubleBuffer().get((double[]) array);
    }
    return array;
  }

  @Override
  public Optional<Object> absent() {
    return Optional.of(Array.newInstance(component, 0));
  }

  @Override
  public boolean isImmutable() {
    return false;
  }

  @Override
  public boolean canChange(Object value) {
    return Array.getLength(value) > 0;
  }

  @Override
  public Object copy(Copier copier, Object value) {
    int length = Array.getLength(value);
    if (length == 0) {
      return value;
    }
    Object copy = Array.newInstance(component, length);
    System.arraycopy(value, 0, copy, 0, length);
    return copy;
  }
}
