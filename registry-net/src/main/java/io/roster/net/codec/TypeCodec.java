package io.roster.net.codec;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Encodes values of a type that both sides know, without an alias. Thread-safe. */
public final class TypeCodec {

  private final String where;
  private final MessageBody body;

  TypeCodec(String where, MessageBody body) {
    this.where = where;
    this.body = body;
  }

  public ByteString encode(@Nullable Object value) throws CodecException {
    var out = new WireWriter();
    body.writeWhole(out, Shape.requireValue(value, where));
    return out.toByteString();
  }

  MessageBody body() {
    return body;
  }

  /** Invalid input causes no exception other than {@link CodecException}. */
  public Object decode(ByteString bytes, ReplyAddresses replies) throws CodecException {
    return read(new WireReader(bytes, replies, WireReader.Source.MESSAGE));
  }

  Object read(WireReader in) throws CodecException {
    return read(where, body, in);
  }

  static Object read(String where, MessageBody body, WireReader in) throws CodecException {
    try {
      Object value = body.readBody(in);
      if (in.bytesLeft() != 0) {
        throw new CodecException(
            Kind.MALFORMED, where + ": expected the end, got " + in.bytesLeft() + " bytes more");
      }
      return value;
    } catch (IOException | RuntimeException e) {
      throw new CodecException(Kind.MALFORMED, where + ": " + e.getMessage(), e);
    }
  }
}
