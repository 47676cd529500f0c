package io.roster.net.codec.internal.type;

import com.google.common.collect.ImmutableMap;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.AliasEntry;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.internal.codec.Conversion;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import java.lang.reflect.Type;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.Month;
import java.time.ZoneId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the codec for an alias, a value's class or a declared type. Thread-safe. */
public final class AliasTable {

  /** Built-in types that have an alias of the same form as the user's. */
  public static final ImmutableMap<String, Class<?>> STANDARD =
      ImmutableMap.<String, Class<?>>builder()
          .put("boolean", Boolean.class)
          .put("byte", Byte.class)
          .put("short", Short.class)
          .put("char", Character.class)
          .put("int", Integer.class)
          .put("long", Long.class)
          .put("float", Float.class)
          .put("double", Double.class)
          .put("string", String.class)
          .put("bytes", byte[].class)
          .put("uuid", UUID.class)
          .put("instant", Instant.class)
          .put("duration", Duration.class)
          .put("list", List.class)
          .put("set", Set.class)
          .put("map", Map.class)
          .put("optional", Optional.class)
          .put("pid", Pid.class)
          .put("ref", Ref.class)
          .put("alias", Alias.class)
          .put("named", Named.class)
          .put("node-id", NodeId.class)
          .put("node-name", NodeName.class)
          .put("process-name", ProcessName.class)
          .buildOrThrow();

  /**
   * The other built-in types. Their aliases begin with a capital letter, so they cannot collide
   * with the user's. If the user registers one of these types, the user's alias is sent.
   */
  private static final ImmutableMap<String, Class<?>> CAPITALIZED = capitalized();

  private static final Pattern ALIAS = Pattern.compile("[a-z][A-Za-z0-9._-]{0,62}");

  /** The alias of an array is that of its component with this suffix. */
  private static final String ARRAY = "[]";

  private static final String ANYTHING = "Object";
  private static final int DIMENSIONS_MAX = 8;

  private final DynamicCodec dynamic = new DynamicCodec();
  private final Map<Class<?>, Conversion> added;
  private final Map<String, AliasEntry> byAlias = new LinkedHashMap<>();
  private final Map<Class<?>, AliasEntry> byClass = new HashMap<>();
  private final Map<Class<?>, Optional<AliasEntry>> bySubclass = new ConcurrentHashMap<>();
  private final Map<String, AliasEntry> arrays = new ConcurrentHashMap<>();
  private final Set<String> derived;
  private final Map<Type, DeclaredReply> replies = new ConcurrentHashMap<>();

  /** Stands for the component of an {@code Object[]}. */
  private final AliasEntry anything = new AliasEntry(ANYTHING, Object.class, dynamic);

  /**
   * {@code derived} has the aliases that {@link ReplyTypes} has made. Those that {@code registered}
   * lacks are written only for a type that has no other.
   */
  AliasTable(
      Map<String, Class<?>> registered,
      Map<String, Class<?>> derived,
      Map<Class<?>, Conversion> added) {
    this.added = Map.copyOf(added);
    this.derived = Set.copyOf(derived.keySet());
    var factory = new CodecFactory(dynamic, this.added, false);
    for (var types : List.of(registered, CAPITALIZED)) {
      types.forEach(
          (alias, type) -> {
            boolean isOverridden = byClass.containsKey(type);
            var owner = isOverridden ? new CodecFactory(dynamic, Map.of(), false) : factory;
            var entry = new AliasEntry(alias, type, owner.body(type, alias));
            byAlias.put(alias, entry);
            byClass.putIfAbsent(type, entry);
          });
    }
    addVariants();
    derived.forEach(
        (alias, type) -> {
          if (!byAlias.containsKey(alias)) {
            addFurther(new AliasEntry(alias, type, factory.body(type, alias)));
          }
        });
    dynamic.complete(this);
  }

  private static ImmutableMap<String, Class<?>> capitalized() {
    var types = ImmutableMap.<String, Class<?>>builder();
    JdkValues.BY_TYPE.forEach((type, conversion) -> types.put(conversion.alias(), type));
    PrimitiveArrays.BY_TYPE.forEach((type, codec) -> types.put(codec.alias, type));
    for (Class<?> type : List.of(DayOfWeek.class, Month.class, Collection.class, Queue.class)) {
      types.put(type.getSimpleName(), type);
    }
    types.put("OnceCall", OnceCall.class).put(OnceCall.Failed.ALIAS, OnceCall.Failed.class);
    types.put(MailMessage.ALIAS, MailMessage.class);
    return types.buildOrThrow();
  }

  public static boolean isBuiltIn(String alias) {
    return STANDARD.containsKey(alias) || CAPITALIZED.containsKey(alias);
  }

  public static boolean isBuiltIn(Class<?> type) {
    return STANDARD.containsValue(type) || CAPITALIZED.containsValue(type);
  }

  /** Throws {@link IllegalArgumentException} unless the pair can be added to {@code registered}. */
  public static void requireFree(Map<String, Class<?>> registered, String alias, Class<?> type) {
    if (!ALIAS.matcher(alias).matches()) {
      throw new IllegalArgumentException(
          "expected an alias of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
              + " lower-case letter, got: \""
              + alias
              + "\"");
    }
    if (registered.containsKey(alias)) {
      throw new IllegalArgumentException(
          "alias " + alias + ": already registered, got: " + type.getName());
    }
    if (registered.containsValue(type)) {
      throw new IllegalArgumentException(
          "type " + type.getName() + ": already registered, got: " + alias);
    }
  }

  private void addVariants() {
    var byVariant = new HashMap<Class<?>, AliasEntry>();
    for (AliasEntry entry : byAlias.values()) {
      if (entry.body() instanceof SealedCodec) {
        for (Class<?> variant : CodecFactory.leaves(entry.type())) {
          AliasEntry other =
              byClass.containsKey(variant) ? null : byVariant.putIfAbsent(variant, entry);
          if (other != null && !isDerived(entry.alias())) {
            throw new IllegalArgumentException(
                "type %s: register it explicitly, because it is a variant of %s"
                    .formatted(variant.getName(), List.of(other.alias(), entry.alias())));
          }
        }
      }
    }
    byClass.putAll(byVariant);
  }

  private void addFurther(AliasEntry entry) {
    byAlias.put(entry.alias(), entry);
    byClass.putIfAbsent(entry.type(), entry);
    if (entry.body() instanceof SealedCodec) {
      CodecFactory.leaves(entry.type()).forEach(variant -> byClass.putIfAbsent(variant, entry));
    }
  }

  boolean isDerived(String alias) {
    return derived.contains(alias);
  }

  boolean isConverted(Class<?> type) {
    return added.containsKey(type);
  }

  public DeclaredReply declared(Type reply) {
    DeclaredReply known = replies.get(reply);
    return known != null
        ? known
        : replies.computeIfAbsent(reply, it -> new DeclaredReply(this, ReplyTypes.upperBound(it)));
  }

  /** Reads what the codec of the raw type has written. See {@link Aliased}. */
  MessageBody newReplyBody(Type type) {
    return new CodecFactory(dynamic, added, Aliased::markArguments).body(type, type.getTypeName());
  }

  public Set<String> aliases() {
    return Collections.unmodifiableSet(byAlias.keySet());
  }

  public DynamicCodec dynamic() {
    return dynamic;
  }

  public MessageBody newBody(Type type) {
    return new CodecFactory(dynamic, added, true).body(type, type.getTypeName());
  }

  public AliasEntry entryOf(String alias) throws CodecException {
    AliasEntry entry = find(alias);
    if (entry == null) {
      throw new CodecException(
          Kind.UNKNOWN_TYPE,
          "expected a registered message type, got: \"" + printable(alias) + "\"");
    }
    return entry;
  }

  private static String printable(String alias) {
    String start = alias.length() > 64 ? alias.substring(0, 64) + "…" : alias;
    return start.replaceAll("[^ -~]", "?");
  }

  public @Nullable AliasEntry find(String alias) {
    AliasEntry entry = byAlias.get(alias);
    if (entry != null
        || !alias.endsWith(ARRAY)
        || alias.endsWith(ARRAY.repeat(DIMENSIONS_MAX + 1))) {
      return entry;
    }
    String name = componentOf(alias);
    AliasEntry component = name.equals(ANYTHING) ? anything : find(name);
    return component == null ? null : arrays.computeIfAbsent(alias, absent -> arrayOf(component));
  }

  /** Whether it is the alias of an array whose elements have no aliases of their own. */
  static boolean isTypedArray(String alias) {
    return alias.endsWith(ARRAY) && !alias.startsWith(ANYTHING + ARRAY);
  }

  static String componentOf(String array) {
    return array.substring(0, array.length() - ARRAY.length());
  }

  static AliasEntry arrayOf(AliasEntry component) {
    var codec = new ArrayCodec(component.type(), component.body());
    var body = new WrapperCodec(new Shape.Single(codec));
    return new AliasEntry(component.alias() + ARRAY, component.type().arrayType(), body);
  }

  public AliasEntry entryOf(Object message) throws CodecException {
    AliasEntry entry = find(message.getClass());
    if (entry == null) {
      throw new CodecException(
          Kind.UNKNOWN_TYPE,
          "expected a registered message type, got: "
              + message.getClass().getTypeName()
              + (message instanceof Enum || ReplyTypes.isMessage(message.getClass())
                  ? ""
                  : CodecFactory.OTHER_CLASSES));
    }
    return entry;
  }

  /** The entry for values of exactly this class. */
  public @Nullable AliasEntry find(Class<?> type) {
    AliasEntry entry = byClass.get(type);
    if (entry != null) {
      return entry;
    }
    Optional<AliasEntry> inherited = bySubclass.get(type);
    if (inherited == null) {
      inherited = Optional.ofNullable(inherit(type));
      bySubclass.put(type, inherited);
    }
    return inherited.orElse(null);
  }

  private @Nullable AliasEntry inherit(Class<?> type) {
    if (type.isArray()) {
      Class<?> part = type.getComponentType();
      AliasEntry component = part == Object.class ? anything : find(part);
      return component == null || component.type() != part ? null : find(component.alias() + ARRAY);
    }
    if (Enum.class.isAssignableFrom(type) && byClass.containsKey(type.getSuperclass())) {
      return byClass.get(type.getSuperclass()); // a constant with a body
    }
    Optional<Conversion> conversion = addedCodecOf(type);
    if (conversion.isPresent()) {
      return byClass.get(conversion.get().type());
    }
    for (Class<?> parent :
        List.of(List.class, Set.class, Map.class, Queue.class, Collection.class, ZoneId.class)) {
      if (parent.isAssignableFrom(type)) {
        return byClass.get(parent);
      }
    }
    return null;
  }

  /** Prefers the most specific type, then the first alias. */
  public Optional<Conversion> addedCodecOf(Class<?> type) {
    List<Conversion> fitting =
        added.values().stream().filter(codec -> codec.type().isAssignableFrom(type)).toList();
    return fitting.stream()
        .filter(codec -> fitting.stream().noneMatch(other -> isBelow(other.type(), codec.type())))
        .min(Comparator.comparing(Conversion::alias));
  }

  private static boolean isBelow(Class<?> type, Class<?> parent) {
    return type != parent && parent.isAssignableFrom(type);
  }

  /** Whether some instance of {@code type} can be sent as a message. */
  boolean hasInstanceOf(Class<?> type) {
    return find(type) != null || byClass.keySet().stream().anyMatch(type::isAssignableFrom);
  }
}
