package io.roster.net.codec;

import java.io.IOException;
import java.util.Optional;

/** Encodes and decodes the value that follows a field's tag. Thread-safe. */
interface ValueCodec {

  int wireType();

  /** Writes {@code value}, with a length prefix if the wire type has one. */
  void write(WireWriter out, Object value) throws CodecException;

  Object read(WireReader in) throws CodecException, IOException;

  /** The value of an absent field, or empty if the field is required. */
  default Optional<Object> absent() {
    return Optional.empty();
  }
}
