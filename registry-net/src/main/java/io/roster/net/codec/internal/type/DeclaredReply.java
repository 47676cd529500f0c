package io.roster.net.codec.internal.type;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.AliasEntry;
import io.roster.net.codec.internal.WireReader;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the codec for a reply, or for a part of one, whose type the caller has declared in its
 * {@code ReplyTo}. Thread-safe.
 *
 * <p>The sender derives a reply's alias from its class name and from the messages that use it, and
 * both can differ in another version of the application. So an alias counts only if it is built in,
 * was chosen by the user, or names the declared type or one of its relatives. With any other alias,
 * the value is read as the declared type.
 */
public final class DeclaredReply {

  private static final Pattern CLASS_NAME = Pattern.compile("[A-Z]\\w{0,63}");

  private final AliasTable table;
  private final TypeToken<?> type;
  private final Class<?> raw;

  /** Has only aliases of the table, because a sender can invent any number of others. */
  private final Map<String, AliasEntry> byAlias = new ConcurrentHashMap<>();

  private final Map<Class<?>, Optional<AliasEntry>> byClass = new ConcurrentHashMap<>();
  private final Map<AliasEntry, AliasEntry> arrays = new ConcurrentHashMap<>();
  private final Map<AliasEntry, AliasEntry> asVariant = new ConcurrentHashMap<>();

  DeclaredReply(AliasTable table, Type declared) {
    this.table = table;
    TypeToken<?> token = TypeToken.of(declared);
    // A LinkedList travels as a list, also where a Queue is declared.
    type = token.isSubtypeOf(Collection.class) ? supertype(token, Collection.class) : token;
    raw = type.getRawType();
  }

  /** {@code in} is at the start of the value, and stays there. */
  public AliasEntry entryOf(String alias, WireReader in) throws CodecException {
    AliasEntry entry = byAlias.get(alias);
    if (entry != null) {
      return entry;
    }
    if (raw.isArray() && !raw.getComponentType().isPrimitive() && AliasTable.isTypedArray(alias)) {
      Type component = ReplyTypes.arguments(type.getType()).getFirst();
      return arrays.computeIfAbsent(
          table.declared(component).entryOf(AliasTable.componentOf(alias), in),
          AliasTable::arrayOf);
    }
    AliasEntry known = table.find(alias);
    if (known != null && (isRelative(known.type()) || !table.isDerived(alias))) {
      entry = isRelative(known.type()) ? withArguments(known) : known;
      byAlias.put(alias, entry);
      return entry;
    }
    entry = ReplyTypes.isMessage(raw) && !table.isConverted(raw) ? asDeclared(alias, in) : null;
    return entry != null ? entry : table.entryOf(alias);
  }

  private boolean isRelative(Class<?> other) {
    return raw.isAssignableFrom(other) || other.isAssignableFrom(raw);
  }

  private AliasEntry withArguments(AliasEntry known) {
    return raw == Object.class || known.type().isArray() || table.isConverted(known.type())
        ? known
        : entryOf(known.type()).orElse(known);
  }

  /**
   * A variant travels under the alias of its sealed interface, unless the sender has given it one
   * of its own. That too depends on the sender's other messages, so either form can arrive.
   */
  private @Nullable AliasEntry asDeclared(String alias, WireReader in) throws CodecException {
    String written = SealedCodec.variantNameIn(in.peek());
    if (!raw.isInterface() || !raw.isSealed()) {
      AliasEntry own = entryOf(raw).orElse(null);
      if (own == null || written == null) {
        return own;
      }
      if (own.alias().equals(written)) {
        return asVariant.computeIfAbsent(own, DeclaredReply::soleVariant);
      }
      if (own.body() instanceof RecordCodec record && isVariant(record, written, in)) {
        throw new CodecException(
            CodecException.Kind.UNKNOWN_TYPE,
            "expected the reply %s, got: the variant \"%s\"; keep a former name with @WireName"
                .formatted(own.alias(), written));
      }
      return own;
    }
    List<AliasEntry> variants = variants();
    return variants.stream()
        .filter(variant -> alias.endsWith("." + variant.alias()))
        .filter(named -> variants.stream().noneMatch(variant -> variant.alias().equals(written)))
        .findFirst()
        .or(() -> entryOf(raw))
        .orElse(null);
  }

  /**
   * A record that begins with a string can have the form of a variant. It counts as one if the
   * string could name a class, and the next field could be the whole record.
   */
  private static boolean isVariant(RecordCodec record, String name, WireReader in) {
    if (!CLASS_NAME.matcher(name).matches()) {
      return false;
    }
    try {
      var trial = new WireReader(in.peek(), in.replies(), WireReader.Source.MESSAGE);
      trial.in().skipField(trial.in().readTag());
      var unusedTag = trial.in().readTag();
      var unusedLimit = trial.begin();
      int first = WireFormat.getTagFieldNumber(trial.peek().newCodedInput().readTag());
      var unusedValue = record.readBody(trial);
      return first == 0 || record.slots().find(first) != null;
    } catch (CodecException | IOException e) {
      return false;
    }
  }

  private List<AliasEntry> variants() {
    return CodecFactory.leaves(raw).stream().flatMap(leaf -> entryOf(leaf).stream()).toList();
  }

  private static AliasEntry soleVariant(AliasEntry own) {
    var variant = new SealedCodec.Variant(own.alias(), own.body());
    var sealed = new SealedCodec(own.type());
    sealed.complete(Map.of(own.type(), variant), Map.of(own.alias(), variant));
    return new AliasEntry(own.alias(), own.type(), sealed);
  }

  /** Its alias is the relative's wire name. Empty if the relative cannot be encoded. */
  private Optional<AliasEntry> entryOf(Class<?> relative) {
    return byClass.computeIfAbsent(relative, absent -> build(relative));
  }

  private Optional<AliasEntry> build(Class<?> relative) {
    try {
      Type full =
          (raw.isAssignableFrom(relative) && raw != relative
                  ? type.getSubtype(relative)
                  : supertype(type, relative))
              .getType();
      return Optional.of(
          entry(relative, full instanceof ParameterizedType it ? Aliased.markArguments(it) : full));
    } catch (IllegalArgumentException e) {
      return withoutArguments(relative);
    }
  }

  /** For a type whose variants fix its arguments, as in {@code Count implements Result<Long>}. */
  private Optional<AliasEntry> withoutArguments(Class<?> relative) {
    try {
      return Optional.of(entry(relative, relative));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private AliasEntry entry(Class<?> relative, Type full) {
    return new AliasEntry(CodecFactory.wireName(relative), relative, table.newReplyBody(full));
  }

  @SuppressWarnings("unchecked") // the callers have checked the relation
  private static TypeToken<?> supertype(TypeToken<?> type, Class<?> parent) {
    return ((TypeToken<Object>) type).getSupertype((Class<Object>) parent);
  }
}
