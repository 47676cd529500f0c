package io.roster.node.internal.json;

import com.google.common.primitives.Primitives;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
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
public record JsonMessages(Map<String, Class<?>> types, MessageTypes codec) {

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

  private Class<?> find(String name) {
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
      return new JsonBinding(gson(), codec.unwrap(LocalCodec.class), replyTo)
          .read(type, JsonParsing.parse(json));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "expected JSON that fits " + name + "; " + e.getMessage(), e);
    }
  }

  public JsonElement write(Object answer) {
    return gson().toJsonTree(answer);
  }

  /** Like {@link #write}, but names variants, and shows NaN and infinity as text. */
  public JsonElement writeState(Object state) {
    JsonSerializer<Number> numbers =
        (number, _, _) ->
            Double.isFinite(number.doubleValue())
                ? new JsonPrimitive(number)
                : new JsonPrimitive(number.toString());
    var builder = gson().newBuilder().registerTypeAdapterFactory(new JsonVariants());
    for (var type : List.of(double.class, Double.class, float.class, Float.class)) {
      builder.registerTypeAdapter(type, numbers);
    }
    return builder.create().toJsonTree(state);
  }

  private Gson gson() {
    return new GsonBuilder()
        .disableHtmlEscaping()
        .registerTypeAdapterFactory(new JsonValues(codec.unwrap(LocalCodec.class)))
        .create();
  }
}
