package io.roster.net.codec;

import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Wraps a scalar or collection in a message, as field 1. */
record WrapperCodec(Shape shape) implements MessageBody {

  private static final int VALUE = 1;

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    shape.write(out, VALUE, value);
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    @Nullable Object partial = null;
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == VALUE) {
        partial = shape.read(in, WireFormat.getTagWireType(tag), partial);
      } else {
        in.in().skipField(tag);
      }
    }
    return shape.finish(partial);
  }
}
