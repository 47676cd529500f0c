package io.roster.net.codec.internal.type;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a sealed interface: the variant's name in field 1, its content in field 2.
 *
 * <p>Variants are not numbered, because the JDK does not specify the order of permitted subclasses.
 * The name is a key in a local table and is never loaded as a class.
 */
public final class SealedCodec implements MessageBody {

  private static final int NAME = 1;
  private static final int VALUE = 2;

  private final Class<?> type;
  private Map<Class<?>, Variant> byClass = Map.of();
  private Map<String, Variant> byName = Map.of();
  private boolean isImmutable;

  SealedCodec(Class<?> type) {
    this.type = type;
  }

  void complete(Map<Class<?>, Variant> byClass, Map<String, Variant> byName) {
    // Lookups in the immutable maps of the JDK are slower.
    this.byClass = new HashMap<>(byClass);
    this.byName = new HashMap<>(byName);
    isImmutable = byName.values().stream().allMatch(variant -> variant.codec().isImmutable());
  }

  public Class<?> type() {
    return type;
  }

  public List<Variant> variantsByName() {
    return byName.values().stream().sorted(Comparator.comparing(Variant::name)).toList();
  }

  @Override
  public boolean isImmutable() {
    return isImmutable;
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    return requireNonNull(copier.copy(variantOf(value).codec(), value));
  }

  public Variant variantOf(Object value) throws CodecException {
    var variant =
        byClass.get(
            value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
    if (variant == null) {
      throw new CodecException(
          Kind.NOT_ENCODABLE,
          "expected a variant of "
              + type.getSimpleName()
              + ", got: "
              + value.getClass().getSimpleName());
    }
    return variant;
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    var variant = variantOf(value);
    out.tag(NAME, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.string(variant.name());
    out.tag(VALUE, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    variant.codec().write(out, value);
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    @Nullable Variant variant = null;
    @Nullable Object value = null;
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      if (tag == ((NAME << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        variant = variant(in.in().readStringRequireUtf8());
      } else if (tag == ((VALUE << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED) && variant != null) {
        value = variant.codec().read(in);
      } else {
        in.in().skipField(tag);
      }
    }
    if (value == null) {
      throw new CodecException(
          Kind.MALFORMED, "expected a variant of " + type.getSimpleName() + ", got none");
    }
    return value;
  }

  /** Null unless {@code value} has exactly the form that this class writes. */
  static @Nullable String variantNameIn(ByteString value) {
    CodedInputStream in = value.newCodedInput();
    try {
      if (in.readTag() != ((NAME << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        return null;
      }
      String name = in.readString();
      int tag = in.readTag();
      return tag == ((VALUE << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED)
              && in.skipField(tag)
              && in.isAtEnd()
          ? name
          : null;
    } catch (IOException e) {
      return null;
    }
  }

  public Variant variant(String name) throws CodecException {
    var variant = byName.get(name);
    if (variant == null) {
      throw new CodecException(
          Kind.UNKNOWN_TYPE,
          "expected a variant of " + type.getSimpleName() + ", got: \"" + name + "\"");
    }
    return variant;
  }

  public record Variant(String name, MessageBody codec) {}
}
