package io.roster.net.codec.internal;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Cardinality of a message field: required, optional or repeated. Thread-safe. */
public sealed interface Shape permits Shape.Single, Shape.AtMostOne, CollectionShape {

  void write(WireWriter out, int number, Object value) throws CodecException;

  /**
   * Reads one occurrence of the field. {@code partial} is the previous result, or null at first.
   */
  Object read(WireReader in, int wireType, @Nullable Object partial)
      throws CodecException, IOException;

  /** Applies a mark of this field to the previous result, and returns the next. */
  default @Nullable Object mark(WireReader in, Mark mark, int content, @Nullable Object partial) {
    return mark == Mark.SHARED_VALUE && partial != null ? in.share(content, partial) : partial;
  }

  /** Converts the last result of {@link #read} to the component's value. */
  Object finish(WireReader in, @Nullable Object partial) throws CodecException;

  /** See {@link ValueCodec#isImmutable}. */
  boolean isImmutable();

  /** A deep copy, or {@code value} if it is deeply immutable. */
  @Nullable Object copy(Copier copier, Object value) throws CodecException;

  static void expectWireType(int expected, int found) throws CodecException {
    if (expected != found) {
      throw new CodecException(
          Kind.MALFORMED, "expected wire type " + expected + ", got: " + found);
    }
  }

  /** Writes one occurrence of a field. */
  static void writeField(WireWriter out, int number, ValueCodec codec, Object value)
      throws CodecException {
    out.tag(number, codec.wireType());
    codec.write(out, value);
    StateWriter state = out.state();
    if (state != null && codec.canChange(value)) {
      state.onMutable(value, Mark.SHARED_VALUE, number);
    }
  }

  /** One value. The type's default value is not written. */
  record Single(ValueCodec codec) implements Shape {

    @Override
    public void write(WireWriter out, int number, Object value) throws CodecException {
      if (!(out.omitsAllDefaults() ? isSameAsMissing(value) : isDefault(value))) {
        writeField(out, number, codec, value);
      }
    }

    private boolean isSameAsMissing(Object value) {
      return Objects.deepEquals(value, codec.whenMissing().orElse(null));
    }

    private boolean isDefault(Object value) {
      // Double.equals distinguishes -0.0 from the default 0.0.
      Object absent = codec.absent().orElse(null);
      return (codec == Scalars.BYTES && value instanceof byte[] bytes)
          ? bytes.length == 0
          : absent != null && value.equals(absent);
    }

    @Override
    public Object read(WireReader in, int wireType, @Nullable Object partial)
        throws CodecException, IOException {
      expectWireType(codec.wireType(), wireType);
      return codec.read(in);
    }

    @Override
    public Object finish(WireReader in, @Nullable Object partial) throws CodecException {
      if (partial != null) {
        return partial;
      }
      return codec
          .whenMissing()
          .orElseThrow(() -> new CodecException(Kind.MALFORMED, "expected a value, got none"));
    }

    @Override
    public boolean isImmutable() {
      return codec.isImmutable();
    }

    @Override
    public @Nullable Object copy(Copier copier, Object value) throws CodecException {
      return copier.copy(codec, value);
    }
  }

  record AtMostOne(ValueCodec codec) implements Shape {

    @Override
    public void write(WireWriter out, int number, Object value) throws CodecException {
      var optional = (Optional<?>) value;
      if (optional.isPresent()) {
        writeField(out, number, codec, optional.get());
      }
    }

    @Override
    public Object read(WireReader in, int wireType, @Nullable Object partial)
        throws CodecException, IOException {
      expectWireType(codec.wireType(), wireType);
      return codec.read(in);
    }

    @Override
    public Object finish(WireReader in, @Nullable Object partial) {
      return Optional.ofNullable(partial);
    }

    @Override
    public boolean isImmutable() {
      return codec.isImmutable();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a copy is equal too
    public Object copy(Copier copier, Object value) throws CodecException {
      Object content = ((Optional<?>) value).orElse(null);
      Object copy = copier.copy(codec, content);
      return copy == content ? value : Optional.ofNullable(copy);
    }
  }

  static Object requireValue(@Nullable Object value, String what) throws CodecException {
    if (value == null) {
      throw new CodecException(
          Kind.NOT_ENCODABLE, "expected " + what + ", got: null; use Optional instead");
    }
    return value;
  }
}
