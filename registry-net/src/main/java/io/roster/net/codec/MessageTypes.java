package io.roster.net.codec;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.WiderMessages.Origin;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.codec.internal.type.CodecFactory;
import io.roster.net.codec.internal.type.DynamicCodec;
import io.roster.net.codec.internal.type.ReplyHandles;
import io.roster.net.codec.internal.type.ReplyTypes;
import io.roster.net.internal.codec.Conversion;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The message types that a node or client can send and receive, by alias. Thread-safe.
 *
 * <p>Strings, numbers, times, identifiers, arrays, collections, maps and optionals are built in.
 * Registering a type also registers its variants and the reply type of each {@code ReplyTo}, so one
 * registration covers a server's protocol. The alias of a reply type is the message's alias, a dot,
 * and its {@link WireName} or simple name. A caller reads the reply as the type that its {@code
 * ReplyTo} declares, so the class may have another name or other users on the node that replies.
 *
 * <p>The JDK's collections keep their class, order and mutability, with these exceptions:
 *
 * <ul>
 *   <li>A {@code HashSet} or {@code HashMap} may become its linked subclass, and a {@code
 *       ConcurrentHashMap} may change its order. Guava's immutable collections only stay immutable.
 *   <li>A view such as {@code keySet()} becomes an independent mutable collection.
 *   <li>An empty {@code EnumSet} or {@code EnumMap} without a declared type becomes a {@code
 *       TreeSet} or {@code TreeMap}. A whole reply has no declared type, so wrap it in a record.
 *   <li>Identity and weak maps, bounded queues, custom classes, and comparators other than the
 *       natural, reverse or case-insensitive order give a plain collection. A state then causes a
 *       warning, and a type such as {@code SortedSet} is refused. To avoid that, rebuild the
 *       collection in a record's constructor, a codec or {@code withStoredForm}.
 * </ul>
 *
 * <p>A mutable object that occurs twice stays one object in a state, but becomes two in a message.
 */
public final class MessageTypes {

  private final AliasTable table;
  private final LocalValues local;
  private final WiderMessages wider = new WiderMessages(Runtime.getRuntime().maxMemory() / 16);
  private final ReplyHandles handles = new ReplyHandles();

  private MessageTypes(AliasTable table) {
    this.table = table;
    local = new LocalValues(table, wider);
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
    return table.aliases();
  }

  /**
   * Encodes a message. Fails for null, an unregistered type, an unsupported value, and a message
   * that exceeds a limit of the decoder.
   */
  public Encoded encode(@Nullable Object value) throws CodecException {
    Object message = Shape.requireValue(value, "a message");
    var entry = table.entryOf(message);
    var out = new WireWriter();
    entry.body().writeWhole(out, message);
    return new Encoded(entry.alias(), out.toByteString(), out.replyAlias());
  }

  /**
   * Like {@link #encode}, but a message that has been decoded keeps the components that its class
   * lacks. An {@link Encoded} message is a client's.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public Encoded.Outbound encodeToSend(@Nullable Object value, boolean isReply)
      throws CodecException {
    Object message = Shape.requireValue(value, "a message");
    return message instanceof Encoded bytes
        ? new Encoded.Outbound(bytes, true)
        : wider.outbound(message, encode(message), isReply);
  }

  /**
   * Decodes a message whose alias is {@code type}. Invalid input causes no exception other than
   * {@link CodecException}.
   */
  public Object decode(String type, ByteString value, ReplyAddresses replies)
      throws CodecException {
    return decode(type, value, replies, Origin.NODE);
  }

  private Object decode(String type, ByteString value, ReplyAddresses replies, Origin origin)
      throws CodecException {
    var in = new WireReader(value, replies, WireReader.Source.MESSAGE);
    return wider.read(type, table.entryOf(type).body(), in, origin);
  }

  /**
   * The type that {@code request} declares for the reply to this address, or else {@code Object}.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public Type replyTypeOf(@Nullable Object request, Alias address) {
    return handles.replyTypeOf(request, address);
  }

  /**
   * Like {@link #decode}, for a reply that another version of the application may have written.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public Object decodeReply(String type, ByteString value, Type declared, ReplyAddresses replies)
      throws CodecException {
    var in = new WireReader(value, replies, WireReader.Source.MESSAGE);
    return wider.read(type, table.declared(declared).entryOf(type, in).body(), in, Origin.REPLY);
  }

  /**
   * Decodes a client's message. A client could forge the reply address of another caller, so every
   * reply handle is replaced with {@link Encoded#replyTo}, which the entry node has set.
   */
  public Object decodeFromClient(Encoded message, ProcessSystem system) throws CodecException {
    // Alias ids start at one, so a reply to zero is dropped.
    Alias replyTo = message.replyTo().orElseGet(() -> new Alias(system.node(), 0));
    return decode(
        message.type(), message.value(), alias -> ReplyTo.of(system, replyTo), Origin.CLIENT);
  }

  /**
   * A codec for a class or generic type, which need not be registered.
   *
   * @throws IllegalArgumentException if the type or one of its components is not supported
   */
  public TypeCodec codecOf(Type type) {
    return local.codecOf(type);
  }

  /**
   * Whether {@code alias} is registered.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public boolean has(String alias) {
    return table.find(alias) != null;
  }

  /** Throws unless {@code alias} is registered. */
  public void require(String alias) throws CodecException {
    var unused = table.entryOf(alias);
  }

  /**
   * Gives Roster's own modules an internal interface of the codec. Applications have no use for it.
   *
   * @throws ClassCastException if the codec does not have this interface
   */
  public <T> T unwrap(Class<T> internal) {
    return internal.cast(internal == AliasTable.class ? table : local);
  }

  /** Registers types. Not thread-safe. */
  public static final class Builder {

    private final Map<String, Class<?>> registered = new LinkedHashMap<>(AliasTable.STANDARD);
    private final Map<Class<?>, Conversion> added = new LinkedHashMap<>();

    private Builder() {}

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
      AliasTable.requireFree(registered, alias, type);
      if (!ReplyTypes.isMessage(type)) {
        throw new IllegalArgumentException(
            alias
                + ": expected a record, a sealed interface of records, an enum or a generated"
                + " protobuf message, got: "
                + type.getTypeName()
                + CodecFactory.OTHER_CLASSES);
      }
      var unused = new CodecFactory(new DynamicCodec(), added, false).body(type, alias);
      registered.put(alias, type);
      return this;
    }

    /**
     * Adds a codec for any class, as {@code ModuleContext.codec} does. Call it before you register
     * a type that needs it.
     *
     * @throws IllegalArgumentException if the alias or type is already registered
     */
    public <T, F> Builder codec(
        String alias, Class<T> type, Class<F> form, Function<T, F> to, Function<F, T> from) {
      AliasTable.requireFree(registered, alias, type);
      if (type.isPrimitive() || type == Object.class || type == ReplyTo.class) {
        throw new IllegalArgumentException(
            alias + ": expected a class without a fixed encoding, got: " + type.getName());
      }
      for (Class<?> next = form; next != null; next = nextForm(next)) {
        if (next == type) {
          throw new IllegalArgumentException(
              "%s: expected a form that does not convert back to %s, got: %s"
                  .formatted(alias, type.getName(), form.getTypeName()));
        }
      }
      added.put(type, Conversion.of(alias, type, form, to, from));
      registered.put(alias, type);
      return this;
    }

    private @Nullable Class<?> nextForm(Class<?> form) {
      Conversion conversion = added.get(form);
      return conversion == null ? form.getComponentType() : (Class<?>) conversion.form();
    }

    /** Whether {@code type} is built in or already registered. */
    public boolean isKnown(Class<?> type) {
      // An enum of the JDK is not "known", because a program may give it an alias of its own.
      return registered.containsValue(type) || (!type.isEnum() && AliasTable.isBuiltIn(type));
    }

    public Builder registerAll(Map<String, ? extends Class<?>> types) {
      types.forEach(this::register);
      return this;
    }

    /**
     * Builds the registry. Logs a warning for each reply type that cannot be encoded.
     *
     * @throws IllegalArgumentException if the alias of an unregistered record is ambiguous, because
     *     it is a variant of two registered types
     */
    public MessageTypes build() {
      return new MessageTypes(new ReplyTypes(registered, added).buildTable());
    }
  }
}
