package io.roster.net.codec.internal.layout;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.WireWriter;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.codec.internal.type.ProtobufCodec;
import io.roster.net.codec.internal.type.SealedCodec;
import io.roster.net.internal.mail.Packed;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a message or arguments with their layouts, and checks those later. Thread-safe.
 *
 * <p>The layouts are pairs of an alias and a {@link LayoutFormat}, each with its length as a
 * varint. The empty alias stands for the value itself. The others are for parts that are encoded
 * with an alias, such as the elements of a reply that is a list. The layout of a sealed interface
 * has only the variant in use, so it is short, and the other variants can change.
 */
public final class MessageLayouts {

  private static final String REMEDY = "keep the old type until nothing that is stored has it";

  private record Use(String alias, MessageBody body, SealedCodec.@Nullable Variant variant) {

    static Use of(String alias, MessageBody body, Object value) throws CodecException {
      return new Use(alias, body, body instanceof SealedCodec it ? it.variantOf(value) : null);
    }
  }

  private final AliasTable table;
  private final Map<Use, ByteString> pairs = new ConcurrentHashMap<>();
  private final Map<MessageBody, LayoutCheck> checks = new ConcurrentHashMap<>();

  public MessageLayouts(AliasTable table) {
    this.table = table;
  }

  /** {@code alias} is empty if the reader knows the type. */
  public Packed pack(String alias, MessageBody body, Object value) throws CodecException {
    var uses = new LinkedHashSet<Use>();
    if (needsLayout(alias, body)) {
      uses.add(Use.of("", body, value));
    }
    var out = new WireWriter();
    out.setAliasListener(
        (entry, part) -> {
          if (needsLayout(entry.alias(), entry.body())) {
            uses.add(Use.of(entry.alias(), entry.body(), part));
          }
        });
    body.writeWhole(out, value);
    ByteString layouts = ByteString.EMPTY;
    for (Use use : uses) {
      layouts = layouts.concat(pairOf(use));
    }
    return new Packed(alias, out.toByteString().toByteArray(), layouts.toByteArray());
  }

  private static boolean needsLayout(String alias, MessageBody body) {
    return !AliasTable.isBuiltIn(alias) && !(body instanceof ProtobufCodec);
  }

  private ByteString pairOf(Use use) throws CodecException {
    ByteString pair = pairs.get(use);
    if (pair == null) {
      StateLayout layout =
          use.variant == null
              ? LayoutBuilder.layoutOf(use.body)
              : LayoutBuilder.layoutOf(use.variant);
      var out = new WireWriter();
      out.string(use.alias);
      out.bytes(LayoutFormat.write(layout).toByteArray());
      pair = out.toByteString();
      pairs.put(use, pair);
    }
    return pair;
  }

  /** Throws if {@code body} would misread a value that was stored with these layouts. */
  public void check(String where, MessageBody body, byte[] layouts) throws CodecException {
    checkEach(where, layouts, alias -> alias.isEmpty() ? body : table.entryOf(alias).body());
  }

  /** The same for only the parts of {@code stored} that have this alias. */
  public void checkParts(Packed stored, String alias, MessageBody body) throws CodecException {
    checkEach(stored.type(), stored.layouts(), other -> other.equals(alias) ? body : null);
  }

  private interface Bodies {
    /** Null if the parts with this alias are not checked. */
    @Nullable MessageBody of(String alias) throws CodecException;
  }

  private void checkEach(String where, byte[] layouts, Bodies bodies) throws CodecException {
    try {
      for (var in = CodedInputStream.newInstance(layouts); !in.isAtEnd(); ) {
        String alias = in.readStringRequireUtf8();
        ByteString layout = in.readBytes();
        MessageBody body = bodies.of(alias);
        if (body != null) {
          checks
              .computeIfAbsent(
                  body, it -> new LayoutCheck(alias.isEmpty() ? where : alias, it, REMEDY))
              .requireReadable(layout);
        }
      }
    } catch (IOException e) {
      throw new CodecException(Kind.MALFORMED, where + ": the stored layouts are damaged", e);
    }
  }
}
