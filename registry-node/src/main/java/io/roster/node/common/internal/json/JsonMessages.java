package io.roster.node.common.internal.json;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Suppliers;
import com.google.common.primitives.Primitives;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.protobuf.Message;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.codec.LocalCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Converts between JSON and the registered message types. A record is named by its alias, a variant
 * of a sealed interface by {@code alias.Variant}. Thread-safe.
 */
public final class JsonMessages {

  /** The query parameter for {@link #inForm}. */
  public static final String FORM = "protobuf";

  private static final String BY_FIELDS = "ByFields";

  private final Map<String, Class<?>> types;
  private final MessageTypes codec;
  private final Gson plain;
  private final Gson byFields;
  private final Gson states;
  private final Gson replies;
  private final boolean isStandard;
  private final Supplier<JsonMessages> standard;

  public JsonMessages(Map<String, Class<?>> types, MessageTypes codec) {
    this(types, codec, false);
  }

  private JsonMessages(Map<String, Class<?>> types, MessageTypes codec, boolean isStandard) {
    this.types = types;
    this.codec = codec;
    this.isStandard = isStandard;
    standard = Suppliers.memoize(() -> new JsonMessages(types, codec, true));
    JsonSerializer<Number> numbers =
        (number, _, _) ->
            Double.isFinite(number.doubleValue())
                ? new JsonPrimitive(number)
                : new JsonPrimitive(number.toString());
    var builder =
        new GsonBuilder()
            .disableHtmlEscaping()
            .registerTypeAdapterFactory(new JsonValues(codec.unwrap(LocalCodec.class)));
    for (var type : List.of(double.class, Double.class, float.class, Float.class)) {
      builder.registerTypeAdapter(type, numbers);
    }
    plain = builder.create();
    states = builder.registerTypeAdapterFactory(new JsonVariants()).create();
    JsonSerializer<Message> protobuf =
        isStandard
            ? new StandardProtobuf(types.values())
            : (message, _, out) -> out.serialize(JsonProtobuf.fieldsOf(message));
    byFields = plain.newBuilder().registerTypeHierarchyAdapter(Message.class, protobuf).create();
    replies =
        builder
            .enableComplexMapKeySerialization()
            .serializeNulls()
            .registerTypeHierarchyAdapter(Message.class, protobuf)
            .create();
  }

  /** Chooses the form of protobuf messages: {@code standard}, or the default if it is empty. */
  public JsonMessages inForm(String form) {
    checkArgument(
        form.isEmpty() || form.equals("standard"), "expected protobuf=standard, got: %s", form);
    return form.isEmpty() ? this : standard.get();
  }

  public Map<String, Class<?>> types() {
    return types;
  }

  public MessageTypes codec() {
    return codec;
  }

  public List<String> names() {
    var names = new ArrayList<String>();
    types.forEach(
        (alias, type) -> {
          if (type.isSealed()) {
            for (var variant : type.getPermittedSubclasses()) {
              names.add(alias + "." + variant.getSimpleName());
            }
          } else {
            names.add(alias);
          }
        });
    return names.stream().sorted().toList();
  }

  /**
   * Parses a message and sets its reply handle to {@code replyTo}.
   *
   * @throws IllegalArgumentException if the type is unknown or the JSON does not match it
   */
  public Object read(String name, String json, Optional<ReplyTo<Object>> replyTo) {
    return bind(name, find(name), json.isBlank() ? "{}" : json, replyTo);
  }

  /** The class of one of the {@link #names}. */
  public Class<?> find(String name) {
    var type = types.get(name);
    if (type != null && !type.isSealed()) {
      return type;
    }
    int dot = name.lastIndexOf('.');
    var sealed = dot > 0 ? types.get(name.substring(0, dot)) : null;
    if (sealed != null && sealed.isSealed()) {
      for (var variant : sealed.getPermittedSubclasses()) {
        if (variant.getSimpleName().equals(name.substring(dot + 1))) {
          return variant;
        }
      }
    }
    throw new IllegalArgumentException("expected one of " + names() + ", got: \"" + name + "\"");
  }

  /** Parses the argument of the function {@code name}. */
  public <T> T argument(String name, Class<T> type, String json) {
    return Primitives.wrap(type).cast(bind(name, type, json, Optional.empty()));
  }

  private Object bind(String name, Class<?> type, String json, Optional<ReplyTo<Object>> replyTo) {
    try {
      var protobuf = new JsonProtobuf(new PackedTypes(type, types.values()), isStandard);
      return new JsonBinding(plain, codec.unwrap(LocalCodec.class), protobuf, replyTo)
          .read(type, JsonParsing.parse(json));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "expected JSON that fits " + name + "; " + e.getMessage(), e);
    }
  }

  /** Shows NaN and infinity as text. */
  public JsonElement write(Object answer) {
    return plain.toJsonTree(answer);
  }

  /**
   * Writes a value under {@code key}, where a protobuf message has the private fields of its class.
   * A value with such a message is therefore repeated under {@code keyByFields}, for people. The
   * standard form is written once, as a reply.
   */
  public JsonObject writeUnder(String key, Object value) {
    var body = new JsonObject();
    if (isStandard) {
      body.add(key, writeReply(value));
      return body;
    }
    JsonElement readable = byFields.toJsonTree(value);
    try {
      body.add(key, write(value));
    } catch (RuntimeException | StackOverflowError _) {
      body.add(key, readable); // the private fields of a map lead to its descriptors
    }
    if (!readable.equals(body.get(key))) {
      body.add(key + BY_FIELDS, readable);
    }
    return body;
  }

  /** The form for people of what {@link #writeUnder} has written. */
  public static JsonElement readable(JsonObject body, String key) {
    return body.get(body.has(key + BY_FIELDS) ? key + BY_FIELDS : key);
  }

  /** Like {@link #write}, but names variants. */
  public JsonElement writeState(Object state) {
    return states.toJsonTree(state);
  }

  /** Writes variants, protobuf messages and the keys of maps as {@link #read} takes them. */
  public JsonElement writeReply(Object reply) {
    return replies.toJsonTree(reply);
  }
}
