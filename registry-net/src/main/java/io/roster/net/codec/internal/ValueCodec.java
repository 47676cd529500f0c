package io.roster.net.codec.internal;

import io.roster.net.codec.CodecException;
import java.io.IOException;
import java.util.Optional;

/** Encodes, decodes and copies the value that follows a field's tag. Thread-safe. */
public interface ValueCodec {

  int wireType();

  /** Writes {@code value}, with a length prefix if the wire type has one. */
  void write(WireWriter out, Object value) throws CodecException;

  Object read(WireReader in) throws CodecException, IOException;

  /** The value that is not written, or empty if all values are. */
  default Optional<Object> absent() {
    return Optional.empty();
  }

  /** The value of a field that the bytes lack, or empty if the field is required. */
  default Optional<Object> whenMissing() {
    return absent();
  }

  /** Whether every value is deeply immutable. False if that depends on the value. */
  boolean isImmutable();

  /** Whether {@code value} itself can change, as an array can. Its parts do not count. */
  default boolean canChange(Object value) {
    return false;
  }

  /** A deep copy, or {@code value} if it is deeply immutable. Call it through {@link Copier}. */
  default Object copy(Copier copier, Object value) throws CodecException {
    return value;
  }
}
