package io.roster.net.codec.internal;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import java.io.IOException;

/** A codec for a protobuf message. Inside another message, it has a length prefix. */
public interface MessageBody extends ValueCodec {

  void writeBody(WireWriter out, Object value) throws CodecException;

  /** Writes the outermost message, and turns any failure into a {@link CodecException}. */
  default void writeWhole(WireWriter out, Object value) throws CodecException {
    try {
      writeBody(out, value);
      out.checkLosses(this);
    } catch (RuntimeException e) { // a value of another type, or a collection that fails
      throw new CodecException(
          Kind.NOT_ENCODABLE, "encoding a " + value.getClass().getName() + " failed: " + e, e);
    }
  }

  /** Reads fields up to the end of the message. */
  Object readBody(WireReader in) throws CodecException, IOException;

  @Override
  default int wireType() {
    return WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  @Override
  default void write(WireWriter out, Object value) throws CodecException {
    int start = out.begin();
    writeBody(out, value);
    out.end(start);
  }

  @Override
  default Object read(WireReader in) throws CodecException, IOException {
    int start = in.begin();
    Object value = readBody(in);
    in.end(start);
    return value;
  }
}
