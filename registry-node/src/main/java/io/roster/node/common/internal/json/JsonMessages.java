package io.roster.node.common.internal.json;

import static com.google.common.base.Preconditions.checkArgument;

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

/**
 * Converts between JSON and the registered message types. A record is named by its alias, a variant
 * of a sealed interface by {@code alias.Variant}. Thread-safe.
 */
public final class JsonMessages {

  /** The query parameter for {@link #isStandard}. */
  public static final String FORM = "protobuf";

  private final Map<String, Class<?>> types;
  private final MessageTypes codec;
  private final JsonProtobuf protobuf;
  private final Gson plain;
  private final Gson states;
  private final Gson replies;

  public JsonMessages(Map<String, Class<?>> types, MessageTypes codec) {
    this.types = types;
    this.codec = codec;
    protobuf = new JsonProtobuf(types.values());
    JsonSerializer<Number> numbers =
        (number, _, _) ->
            Double.isFinite(number.doubleValue())
                ? new JsonPrimitive(number)
                : new JsonPrimitive(number.toString());
    var builder =
        new GsonBuilder()
            .disableHtmlEscaping()
            .registerTypeAdapterFactory(new JsonValues(codec.unwrap(LocalCodec.class)))
            .registerTypeHierarchyAdapter(Message.class, protobuf.nullSafe());
    for (var type : List.of(double.class, Double.class, float.class, Float.class)) {
      builder.registerTypeAdapter(type, numbers);
    }
    plain = builder.create();
    states = builder.registerTypeAdapterFactory(new JsonVariants()).create();
    replies = builder.enableComplexMapKeySerialization().serializeNulls().create();
  }

  /**
   * Whether a request has {@code protobuf=standard}. Protobuf messages have their standard JSON
   * either way, but the admin port then uses {@link #writeReply} instead of {@link #write}.
   */
  public static boolean isStandard(String form) {
    checkArgument(
        form.isEmpty() || form.equals("standard"), "expected protobuf=standard, got: %s", form);
    return !form.isEmpty();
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
      return new JsonBinding(plain, codec.unwrap(LocalCodec.class), protobuf, type, replyTo)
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
   * The value under {@code key} in a response of the admin port. A node of release 7 shows the
   * private fields of protobuf messages there, and adds a readable copy under another key.
   */
  public static JsonElement readable(JsonObject body, String key) {
    return body.get(body.has(key + "ByFields") ? key + "ByFields" : key);
  }

  /** Like {@link #write}, but names variants. */
  public JsonElement writeState(Object state) {
    return states.toJsonTree(state);
  }

  /** Writes variants and the keys of maps as {@link #read} takes them. */
  public JsonElement writeReply(Object reply) {
    return replies.toJsonTree(reply);
  }
}
