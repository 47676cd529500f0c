package io.roster.net.codec;

import com.google.protobuf.WireFormat;
import java.io.IOException;

/** A codec for a protobuf message. Inside another message, it has a length prefix. */
interface MessageBody extends ValueCodec {

  void writeBody(WireWriter out, Object value) throws CodecException;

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
