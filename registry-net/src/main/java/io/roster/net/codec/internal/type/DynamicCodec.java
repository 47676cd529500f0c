package io.roster.net.codec.internal.type;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import io.roster.net.codec.internal.collection.CollectionClass;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value declared as {@code Object} or a type variable: its alias in field 1, its content
 * in field 2.
 */
public final class DynamicCodec implements MessageBody {

  private static final int ALIAS = (1 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int VALUE = (2 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private @Nullable AliasTable types;

  /** Null unless it reads a part of a reply whose type is declared. */
  private @Nullable DeclaredReply declared;

  void complete(AliasTable types) {
    this.types = types;
  }

  DynamicCodec expecting(Type type) {
    var codec = new DynamicCodec();
    codec.types = types;
    codec.declared = types().declared(type);
    return codec;
  }

  private AliasTable types() {
    return Objects.requireNonNull(types);
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    var entry = types().entryOf(value);
    out.onAlias(entry, value);
    out.varint(ALIAS);
    out.string(entry.alias());
    out.varint(VALUE);
    entry.body().write(out, value);
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    @Nullable String alias = null;
    @Nullable Object value = null;
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      if (tag == ALIAS) {
        alias = in.in().readStringRequireUtf8();
      } else if (tag == VALUE && alias != null) {
        int start = in.begin();
        var entry = declared == null ? types().entryOf(alias) : declared.entryOf(alias, in);
        in.onAlias(alias, entry.body());
        value = entry.body().readBody(in);
        in.end(start);
      } else {
        in.in().skipField(tag);
      }
    }
    if (value == null) {
      throw new CodecException(Kind.MALFORMED, "expected a value of a registered type, got none");
    }
    return value;
  }

  @Override
  public boolean isImmutable() {
    return false;
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    var entry = types().find(value.getClass());
    // A program passes a concurrent queue to share it, and a copy would defeat that.
    if (entry == null
        || value instanceof BlockingQueue
        || value instanceof ConcurrentLinkedQueue
        || value instanceof ConcurrentLinkedDeque) {
      throw new Copier.Impossible();
    }
    Object copy = Objects.requireNonNull(copier.copy(entry.body(), value));
    if ((value instanceof Collection || value instanceof Map)
        && !value.getClass().isInstance(copy)
        && CollectionClass.canBeNamed(value.getClass())) {
      throw new Copier.Impossible();
    }
    return copy;
  }
}
