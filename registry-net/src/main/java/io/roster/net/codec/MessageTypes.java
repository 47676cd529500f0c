package io.roster.net.codec;

import com.google.protobuf.ByteString;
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
 * The message types that a node or client can send and receive, by alias. Thread-safe.
 *
 * <p>Strings, numbers, bytes, times, identifiers, lists, sets, maps and optionals are built in.
 * Registering a type also registers its variants and the reply type of each {@code ReplyTo}, so one
 * registration covers a server's protocol. The alias of a reply type is the message's alias, a dot,
 * and its {@link WireName} or simple name.
 */
public final class MessageTypes {

  private static final Pattern ALIAS = Pattern.compile("[a-z][A-Za-z0-9._-]{0,62}");

  private final Map<String, Entry> byAlias;
  private final Map<Class<?>, Entry> byClass;
  private final DynamicCodec dynamic;

  private final Map<Type, TypeCodec> codecs = new ConcurrentHashMap<>();

  private MessageTypes(
      Map<String, Entry> byAlias, Map<Class<?>, Entry> byClass, DynamicCodec dynamic) {
    this.byAlias = byAlias;
    this.byClass = byClass;
    this.dynamic = dynamic;
  }

  public static Builder builder() {
    return new Builder();
  }

  /** The built-in types only. */
  public static MessageTypes standard() {
    return builder().build();
  }

  /** All aliases, in registration order. */
  public Set<String> aliases() {
    return Collections.unmodifiableSet(byAlias.keySet());
  }

  /** Encodes a message. Fails for null, an unregistered type or an unsupported value. */
  public Encoded encode(@Nullable Object value) throws CodecException {
    Object message = Shape.requireValue(value, "a message");
    var entry = entryOf(message);
    var out = new WireWriter();
    entry.body().writeBody(out, message);
    return new Encoded(entry.alias(), out.toByteString(), out.replyAlias());
  }

  /**
   * Decodes a message whose alias is {@code type}. Invalid input causes no exception other than
   * {@link CodecException}.
   */
  public Object decode(String type, ByteString value, ReplyAddresses replies)
      throws CodecException {
    return TypeCodec.read(type, entryOf(type).body(), new WireReader(value, replies));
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
   * A codec for a class or generic type, which need not be registered.
   *
   * @throws IllegalArgumentException if the type or one of its components is not supported
   */
  public TypeCodec codecOf(Type type) {
    return codecs.computeIfAbsent(
        type,
        _ -> {
          String where = type.getTypeName();
          return new TypeCodec(where, new CodecFactory(dynamic, true).body(type, where));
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

  record Entry(String alias, MessageBody body) {}

  /** Registers types. Not thread-safe. */
  public static final class Builder {

    private final DynamicCodec dynamic = new DynamicCodec();
    private final CodecFactory factory = new CodecFactory(dynamic, false);
    private final Map<String, Entry> byAlias = new LinkedHashMap<>();
    private final Map<Class<?>, Entry> byClass = new HashMap<>();
    private final Map<Class<?>, List<Entry>> byVariant = new HashMap<>();
    private final Map<String, Class<?>> registered = new LinkedHashMap<>();

    private Builder() {

      add("boolean", Boolean.class);
      add("byte", Byte.class);
      add("short", Short.class);
      add("char", Character.class);
      add("int", Integer.class);
      add("long", Long.class);
      add("float", Float.class);
      add("double", Double.class);
      add("string", String.class);
      add("bytes", byte[].class);
      add("uuid", UUID.class);
      add("instant", Instant.class);
      add("duration", Duration.class);
      add("list", List.class);
      add("set", Set.class);
      add("map", Map.class);
      add("optional", Optional.class);
      add("pid", Pid.class);
      add("ref", Ref.class);
      add("alias", Alias.class);
      add("named", Named.class);
      add("node-id", NodeId.class);
      add("node-name", NodeName.class);
      add("process-name", ProcessName.class);
    }

    /**
     * Registers a type.
     *
     * @param alias its name on the wire, the same on every node: a lower-case letter, then up to 62
     *     letters, digits, {@code .}, {@code _} or {@code -}
     * @param type a record, a sealed interface of records, an enum or a generated protobuf message
     * @throws IllegalArgumentException if the alias or type is already registered, or the type is
     *     not supported
     */
    public Builder register(String alias, Class<?> type) {
      if (!ALIAS.matcher(alias).matches()) {
        throw new IllegalArgumentException(
            "expected an alias of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
                + " lower-case letter, got: \""
                + alias
                + "\"");
      }
      if (!ReplyTypes.isMessage(type)) {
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

    /** Whether {@code type} is built in or already registered. */
    public boolean isKnown(Class<?> type) {
      return byClass.containsKey(type);
    }

    public Builder registerAll(Map<String, ? extends Class<?>> types) {
      types.forEach(this::register);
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
     * Builds the registry.
     *
     * @throws IllegalArgumentException if the alias of an unregistered record is ambiguous, because
     *     it is a variant or reply type of two registered types
     */
    public MessageTypes build() {
      addReplyTypes();
      var classes = new HashMap<>(byClass);
      byVariant.forEach(
          (variant, entries) -> {
            if (!byClass.containsKey(variant)) {
              if (entries.size() > 1) {
                throw new IllegalArgumentException(
                    "type %s: register it explicitly, because it is a variant of %s"
                        .formatted(variant.getName(), entries.stream().map(Entry::alias).toList()));
              }
              classes.put(variant, entries.getFirst());
            }
          });
      var types = new MessageTypes(new LinkedHashMap<>(byAlias), classes, dynamic);
      dynamic.complete(types);
      return types;
    }

    /** Registers the reply types that have no alias yet. */
    private void addReplyTypes() {
      var usedBy = new LinkedHashMap<Class<?>, List<String>>();
      registered.forEach(
          (alias, type) ->
              ReplyTypes.of(type).stream()
                  .filter(reply -> !byClass.containsKey(reply) && !byVariant.containsKey(reply))
                  .forEach(
                      reply -> usedBy.computeIfAbsent(reply, _ -> new ArrayList<>()).add(alias)));
      usedBy.forEach(
          (reply, aliases) -> {
            if (aliases.size() > 1) {
              throw new IllegalArgumentException(
                  "type %s: register it explicitly, because it is a reply type of %s"
                      .formatted(reply.getName(), aliases));
            }
            register(aliases.getFirst() + "." + CodecFactory.wireName(reply), reply);
          });
    }
  }
}
