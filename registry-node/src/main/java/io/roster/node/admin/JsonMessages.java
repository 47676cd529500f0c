package io.roster.node.admin;

import com.google.common.base.Throwables;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.codec.LocalCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts between JSON and the registered message types. A record is named by its alias, a variant
 * of a sealed interface by {@code alias.Variant}. Thread-safe.
 */
record JsonMessages(Map<String, Class<?>> types, MessageTypes codec) {

  List<String> names() {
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
  Object read(String name, String json, Optional<ReplyTo<Object>> replyTo) {
    var type = find(name);
    try {
      var parsed = JsonParser.parseString(json.isBlank() ? "{}" : json);
      if (type.isRecord()) {
        requireComponents(name, type, parsed.getAsJsonObject(), replyTo.isPresent());
      }
      var message = gson(replyTo).fromJson(parsed, type);
      if (message == null) {
        throw new IllegalArgumentException("expected an object for " + name + ", got: " + json);
      }
      return message;
    } catch (IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException e) {
      // Gson wraps the exception of a record's constructor in a plain RuntimeException.
      String reason = Throwables.getRootCause(e).getMessage();
      throw new IllegalArgumentException(
          "expected JSON that fits " + name + ", got: " + json + " (" + reason + ")", e);
    }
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

  private static void requireComponents(
      String name, Class<?> type, JsonObject components, boolean isCall) {
    for (var component : type.getRecordComponents()) {
      if (component.getType() == ReplyTo.class) {
        if (!isCall) {
          throw new IllegalArgumentException(
              "expected a message without a reply handle, got: " + name + " (use call)");
        }
        components.addProperty(component.getName(), "");
      } else if (!components.has(component.getName())) {
        throw new IllegalArgumentException(
            "expected the component %s of %s, got: %s"
                .formatted(component.getName(), name, components));
      }
    }
  }

  private Gson gson(Optional<ReplyTo<Object>> replyTo) {
    return new GsonBuilder()
        .disableHtmlEscaping()
        .registerTypeAdapterFactory(new JsonValues(codec.unwrap(LocalCodec.class), replyTo))
        .create();
  }

  /** Parses the argument of the function {@code name}. */
  <T> T argument(String name, Class<T> type, String json) {
    try {
      var parsed = JsonParser.parseString(json);
      if (type.isRecord()) {
        requireComponents(name, type, parsed.getAsJsonObject(), false);
      }
      return Objects.requireNonNull(gson(Optional.empty()).fromJson(parsed, type), "null");
    } catch (RuntimeException e) {
      var reason =
          String.valueOf(Throwables.getRootCause(e).getMessage()).lines().findFirst().orElse("");
      throw new IllegalArgumentException(
          "expected a %s as JSON, got: %s (%s)".formatted(type.getSimpleName(), json, reason), e);
    }
  }

  JsonElement write(Object answer) {
    return gson(Optional.empty()).toJsonTree(answer);
  }
}
