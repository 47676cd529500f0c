package io.roster.net.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException.Kind;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The types of message that a node can send and take, by their aliases. Immutable, thread-safe.
 *
 * <p>Text, numbers, bytes, times, identities, lists, sets, maps and optionals are always known. A
 * sealed interface brings its variants along, and a message with a {@code ReplyTo<Answer>} the type
 * of its answer, so that one registration covers a server's whole protocol. The alias of such an
 * answer is that of the message, a dot and its {@link WireName} or simple name.
 */
public final class MessageTypes {

  private static final Pattern ALIAS = Pattern.compile("[a-z][A-Za-z0-9._-]{0,62}");

  private final Map<String, Entry> byAlias;
  private final Map<Class<?>, Entry> byClass;
  private final DynamicCodec dynamic;
  private final DecodeLimits limits;

  /** By type; made when first asked for. */
  private final Map<Type, TypeCodec> codecs = new ConcurrentHashMap<>();

  private MessageTypes(
      Map<String, Entry> byAlias,
      Map<Class<?>, Entry> byClass,
      DynamicCodec dynamic,
      DecodeLimits limits) {
    this.byAlias = byAlias;
    this.byClass = byClass;
    this.dynamic = dynamic;
    this.limits = limits;
  }

  /** Begins with the types that are always known. */
  public static Builder builder() {
    return new Builder();
  }

  /** The types that are always known and no others. */
  public static MessageTypes standard() {
    return builder().build();
  }

  /** The aliases of all types, in the order of their registration. */
  public Set<String> aliases() {
    return Collections.unmodifiableSet(byAlias.keySet());
  }

  /**
   * {@code value} as it crosses the wire.
   *
   * @throws CodecException if it is null, its type is not registered, or something in it has no
   *     form there
   */
  public Encoded encode(@Nullable Object value) throws CodecException {
    Object message = Shape.Nulls.refuse(value, "a message");
    var entry = entryOf(message);
    var out = new WireWriter(limits);
    entry.body().writeBody(out, message);
    return new Encoded(entry.alias(), out.toByteString(), out.replyAlias());
  }

  /**
   * The message that {@code value} holds.
   *
   * @param type the alias that came with it
   * @param replies makes the reply handles in it
   * @throws CodecException if the alias is not registered, or the bytes are no such message;
   *     nothing else is thrown, whatever the bytes
   */
  public Object decode(String type, ByteString value, ReplyAddresses replies)
      throws CodecException {
    return TypeCodec.read(type, entryOf(type).body(), new WireReader(value, limits, replies));
  }

  /**
   * Decodes a client's message. A client could forge the reply address of another caller, so every
   * reply handle is replaced with {@link Encoded#replyTo}, which the entry node has set.
   */
  public Object decodeFromClient(Encoded message, ProcessSystem system) throws CodecException {
    // Alias ids start at one, so a reply to zero is dropped.
    Alias replyTo = message.replyTo().orElseGet(() -> new Alias(system.node(), 0));
    return decode(message.type(), message.value(), _ -> ReplyTo.of(system, replyTo));
  }

  /**
   * Writes and reads values of {@code type}, which need not be registered.
   *
   * @param type a class, or a generic type such as {@code Map<String, Order>}
   * @throws IllegalArgumentException if the type or something in it has no form on the wire
   */
  public TypeCodec codecOf(Type type) {
    return codecs.computeIfAbsent(
        type,
        _ -> {
          String where = type.getTypeName();
          return new TypeCodec(where, new CodecFactory(dynamic, true).body(type, where), limits);
        });
  }

  /** Throws unless {@code alias} is registered. */
  public void require(String alias) throws CodecException {
    var _ = entryOf(alias);
  }

  Entry entryOf(String alias) throws CodecException {
    var entry = byAlias.get(alias);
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

  Entry entryOf(Object message) throws CodecException {
    var entry = byClass.get(message.getClass());
    if (entry == null) {
      entry = byClass.get(keyOf(message));
    }
    if (entry == null) {
      throw new CodecException(
          Kind.UNKNOWN_TYPE,
          "expected a registered message type, got: " + message.getClass().getName());
    }
    return entry;
  }

  private static Class<?> keyOf(Object message) {
    return switch (message) {
      case Enum<?> constant -> constant.getDeclaringClass();
      case List<?> _ -> List.class;
      case Set<?> _ -> Set.class;
      case Map<?, ?> _ -> Map.class;
      default -> message.getClass();
    };
  }

  /**
   * A registered type.
   *
   * @param alias how it is called on the wire
   * @param body how it is written
   */
  record Entry(String alias, MessageBody body) {}

  /** Gathers types. Not thread-safe. */
  public static final class Builder {

    private static final Map<String, Class<?>> STANDARD = standardTypes();

    private final DynamicCodec dynamic = new DynamicCodec();
    private final CodecFactory factory = new CodecFactory(dynamic, false);
    private final Map<String, Entry> byAlias = new LinkedHashMap<>();
    private final Map<Class<?>, Entry> byClass = new HashMap<>();
    private final Map<Class<?>, List<Entry>> byVariant = new HashMap<>();
    private final Map<String, Class<?>> registered = new LinkedHashMap<>();
    private DecodeLimits limits = DecodeLimits.DEFAULT;

    private Builder() {
      STANDARD.forEach(this::add);
    }

    private static Map<String, Class<?>> standardTypes() {
      var types = new LinkedHashMap<String, Class<?>>();
      types.put("boolean", Boolean.class);
      types.put("byte", Byte.class);
      types.put("short", Short.class);
      types.put("char", Character.class);
      types.put("int", Integer.class);
      types.put("long", Long.class);
      types.put("float", Float.class);
      types.put("double", Double.class);
      types.put("string", String.class);
      types.put("bytes", byte[].class);
      types.put("uuid", UUID.class);
      types.put("instant", Instant.class);
      types.put("duration", Duration.class);
      types.put("list", List.class);
      types.put("set", Set.class);
      types.put("map", Map.class);
      types.put("optional", Optional.class);
      types.put("pid", Pid.class);
      types.put("ref", Ref.class);
      types.put("alias", Alias.class);
      types.put("named", Named.class);
      types.put("node-id", NodeId.class);
      types.put("node-name", NodeName.class);
      types.put("process-name", ProcessName.class);
      return Collections.unmodifiableMap(types);
    }

    /**
     * Registers a type.
     *
     * @param alias how it is called on the wire: a lower-case letter, then up to 62 letters,
     *     digits, {@code .}, {@code _} or {@code -}; the same on every node
     * @param type a record, a sealed interface of records, an enum or a generated protobuf message
     * @throws IllegalArgumentException if the alias or the type is taken, or the type or something
     *     in it has no form on the wire
     */
    public Builder register(String alias, Class<?> type) {
      if (!ALIAS.matcher(alias).matches()) {
        throw new IllegalArgumentException(
            "expected an alias of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
                + " lower-case letter, got: \""
                + alias
                + "\"");
      }
      if (!type.isRecord()
          && !type.isEnum()
          && !type.isSealed()
          && !MessageLite.class.isAssignableFrom(type)) {
        throw new IllegalArgumentException(
            alias
                + ": expected a record, a sealed interface of records, an enum or a generated"
                + " protobuf message, got: "
                + type.getTypeName());
      }
      add(alias, type);
      registered.put(alias, type);
      return this;
    }

    /** Whether {@code type} has an alias: always known, or registered before. */
    public boolean isKnown(Class<?> type) {
      return byClass.containsKey(type);
    }

    /** Registers each of {@code types}, as {@link #register} does. */
    public Builder registerAll(Map<String, ? extends Class<?>> types) {
      types.forEach(this::register);
      return this;
    }

    /** Sets how much one message may hold. */
    public Builder limits(DecodeLimits limits) {
      this.limits = limits;
      return this;
    }

    private void add(String alias, Class<?> type) {
      if (byAlias.containsKey(alias)) {
        throw new IllegalArgumentException(
            "alias " + alias + ": already registered, got: " + type.getName());
      }
      var entry = new Entry(alias, factory.body(type, alias));
      if (byClass.putIfAbsent(type, entry) != null) {
        throw new IllegalArgumentException(
            "type " + type.getName() + ": already registered, got: " + alias);
      }
      byAlias.put(alias, entry);
      if (entry.body() instanceof SealedCodec variants) {
        variants
            .variants()
            .forEach(
                variant -> byVariant.computeIfAbsent(variant, _ -> new ArrayList<>()).add(entry));
      }
    }

    /**
     * The registry of what was gathered.
     *
     * @throws IllegalArgumentException if a record is a variant of two registered interfaces, or
     *     answers two registered messages, and is not registered itself, so that its alias would
     *     depend on chance
     */
    public MessageTypes build() {
      addAnswers();
      var classes = new HashMap<>(byClass);
      byVariant.forEach(
          (variant, entries) -> {
            if (!byClass.containsKey(variant)) {
              if (entries.size() > 1) {
                throw new IllegalArgumentException(
                    "type "
                        + variant.getName()
                        + ": expected an alias of its own, as it is a variant of "
                        + entries.stream().map(Entry::alias).toList());
              }
              classes.put(variant, entries.getFirst());
            }
          });
      var types = new MessageTypes(new LinkedHashMap<>(byAlias), classes, dynamic, limits);
      dynamic.complete(types);
      return types;
    }

    /** Registers the types of answers that have no alias yet. */
    private void addAnswers() {
      var askedBy = new LinkedHashMap<Class<?>, List<String>>();
      registered.forEach(
          (alias, type) ->
              Answers.of(type).stream()
                  .filter(answer -> !byClass.containsKey(answer) && !byVariant.containsKey(answer))
                  .forEach(
                      answer ->
                          askedBy.computeIfAbsent(answer, _ -> new ArrayList<>()).add(alias)));
      askedBy.forEach(
          (answer, aliases) -> {
            if (aliases.size() > 1) {
              throw new IllegalArgumentException(
                  "type %s: expected an alias of its own, as it answers messages of %s"
                      .formatted(answer.getName(), aliases));
            }
            register(aliases.getFirst() + "." + CodecFactory.wireName(answer), answer);
          });
    }
  }
}
