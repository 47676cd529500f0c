package io.roster.net.codec;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException.Kind;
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
    write(body, out, Shape.requireValue(value, where));
    return out.toByteString();
  }

  static void write(MessageBody body, WireWriter out, Object value) throws CodecException {
    try {
      body.writeBody(out, value);
    } catch (RuntimeException e) { // a value of another type, or a collection that fails
      throw new CodecException(
          Kind.NOT_ENCODABLE, "encoding a " + value.getClass().getName() + " failed: " + e, e);
    }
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
