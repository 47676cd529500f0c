package io.roster.node.common.internal.json;

import com.google.common.base.Defaults;
import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableMap;
import com.google.common.reflect.TypeToken;
import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.annotations.SerializedName;
import com.google.protobuf.Message;
import com.google.protobuf.Value;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.internal.collection.ClassValues;
import io.roster.net.internal.codec.Conversion;
import io.roster.net.internal.codec.LocalCodec;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a value of a declared type from JSON. Gson's own binding cuts numbers and turns what it
 * does not know into null or false. This one throws an {@link IllegalArgumentException} with the
 * path of the field.
 *
 * @param gson creates empty collections, and reads the remaining classes, such as {@code URI}
 * @param whole the class of the message or argument
 * @param replyTo fills every reply handle; empty unless the message is a call
 */
record JsonBinding(
    Gson gson,
    LocalCodec<?> codec,
    JsonProtobuf protobuf,
    Class<?> whole,
    Optional<ReplyTo<Object>> replyTo) {

  private static final Map<Class<?>, Object> EMPTY =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  /** Reflection creates them anew each time, with their generic types and annotations. */
  private static final ClassValue<List<RecordComponent>> COMPONENTS =
      ClassValues.cached(type -> List.of(type.getRecordComponents()));

  Object read(Type declared, JsonField field) {
    TypeToken<?> type = TypeToken.of(bound(declared));
    Class<?> raw = type.getRawType();
    if (raw == ReplyTo.class) {
      return replyTo.orElseThrow(
          () ->
              JsonField.error(
                  field.path(), "expected a message without a reply handle, got: one (use call)"));
    }
    Conversion added = codec.addedCodecOf(raw).orElse(null);
    if (added != null) {
      Object form = read(added.form(), field);
      return create(field, () -> added.from().apply(form));
    }
    if (field.json().isJsonNull() && raw != Value.class) {
      return Optional.ofNullable(EMPTY.get(raw)).orElseThrow(() -> field.expected("a value"));
    }
    return JsonScalars.read(raw, field).orElseGet(() -> composite(type, field));
  }

  private static Type bound(Type type) {
    return switch (type) {
      case WildcardType wildcard -> bound(wildcard.getUpperBounds()[0]);
      case TypeVariable<?> variable -> bound(variable.getBounds()[0]);
      default -> type;
    };
  }

  private Object composite(TypeToken<?> type, JsonField field) {
    Class<?> raw = type.getRawType();
    if (EMPTY.containsKey(raw)) {
      return present(type, field);
    } else if (JsonTimes.isTime(raw)) {
      return JsonTimes.read(raw, field);
    } else if (raw.isEnum()) {
      return constant(raw, field);
    } else if (raw.isRecord()) {
      return record(type, field);
    } else if (raw.isArray()) {
      return array(Objects.requireNonNull(type.getComponentType()), field);
    } else if (Collection.class.isAssignableFrom(raw)) {
      return collection(type, field);
    } else if (Map.class.isAssignableFrom(raw)) {
      return map(type, field);
    } else if (raw.isInterface() && raw.isSealed()) {
      return variant(raw, field);
    } else if (Message.class.isAssignableFrom(raw)) {
      return protobuf.read(raw.asSubclass(Message.class), field, whole);
    }
    return raw == Object.class ? any(field) : create(field, () -> gson.fromJson(field.json(), raw));
  }

  private Object present(TypeToken<?> type, JsonField field) {
    if (type.getRawType() == OptionalInt.class) {
      return OptionalInt.of((int) read(int.class, field));
    } else if (type.getRawType() == OptionalLong.class) {
      return OptionalLong.of((long) read(long.class, field));
    } else if (type.getRawType() == OptionalDouble.class) {
      return OptionalDouble.of((double) read(double.class, field));
    }
    return Optional.of(read(argument(type, Optional.class, 0), field));
  }

  /** Accepts a constant as a reply shows it, and by its name. */
  private Object constant(Class<?> type, JsonField field) {
    var constants = new LinkedHashMap<String, Object>();
    for (Object constant : type.getEnumConstants()) {
      constants.put(gson.toJsonTree(constant).getAsString(), constant);
      constants.putIfAbsent(((Enum<?>) constant).name(), constant);
    }
    return Objects.requireNonNull(constants.get(JsonScalars.oneOf(field, constants.keySet())));
  }

  private Object record(TypeToken<?> type, JsonField field) {
    List<RecordComponent> components = COMPONENTS.get(type.getRawType());
    Map<String, JsonElement> given = field.members();
    refuseMisspelledKeys(components, field);
    var values = new ArrayList<@Nullable Object>();
    var nulls = new LinkedHashMap<RecordComponent, IllegalArgumentException>();
    for (RecordComponent component : components) {
      String key = keyOf(component);
      TypeToken<?> declared = type.resolveType(component.getGenericType());
      JsonField value = field.member(key, given.getOrDefault(key, JsonNull.INSTANCE));
      Class<?> raw = declared.getRawType();
      boolean hasValue = raw == Value.class ? given.containsKey(key) : !value.json().isJsonNull();
      if (hasValue || EMPTY.containsKey(raw) || raw == ReplyTo.class) {
        values.add(read(declared.getType(), value));
        continue;
      }
      var error =
          given.containsKey(key)
              ? value.expected("a value")
              : JsonField.error(value.path(), "expected the component " + key + ", got: nothing");
      boolean isOmitted = !given.containsKey(key);
      boolean hasDefault = !raw.isPrimitive() || (isOmitted && raw == boolean.class);
      if (!hasDefault || (isOmitted && field.path().isEmpty())) {
        throw error;
      }
      values.add(Defaults.defaultValue(raw));
      if (!raw.isPrimitive()) {
        nulls.put(component, error);
      }
    }
    return construct(type.getRawType(), values, nulls, field);
  }

  /**
   * @param nulls the components that are null, with the error if the constructor leaves them so
   */
  private static Object construct(
      Class<?> type,
      List<@Nullable Object> values,
      Map<RecordComponent, IllegalArgumentException> nulls,
      JsonField field) {
    Class<?>[] parameters =
        COMPONENTS.get(type).stream().map(it -> it.getType()).toArray(Class<?>[]::new);
    Object record;
    try {
      record =
          create(
              field,
              () -> {
                var constructor = type.getDeclaredConstructor(parameters);
                constructor.setAccessible(true);
                return constructor.newInstance(values.toArray());
              });
    } catch (IllegalArgumentException e) {
      boolean isForNull = Throwables.getRootCause(e) instanceof NullPointerException;
      throw isForNull ? nulls.values().stream().findFirst().orElse(e) : e;
    }
    nulls.forEach(
        (component, error) -> {
          var accessor = component.getAccessor();
          accessor.setAccessible(true);
          if ((boolean) create(field, () -> accessor.invoke(record) == null)) {
            throw error;
          }
        });
    return record;
  }

  /** An unknown key is ignored, unless it may be meant for a component that has no value. */
  private static void refuseMisspelledKeys(List<RecordComponent> components, JsonField field) {
    List<String> known = components.stream().map(JsonBinding::keyOf).toList();
    List<String> wanted =
        components.stream()
            .filter(it -> it.getType() != ReplyTo.class)
            .map(JsonBinding::keyOf)
            .toList();
    if (field.members().keySet().containsAll(wanted)) {
      return;
    }
    for (var member : field.members().entrySet()) {
      if (!known.contains(member.getKey())) {
        throw field.member(member.getKey(), member.getValue()).unknownKey(wanted.stream());
      }
    }
  }

  private static String keyOf(RecordComponent component) {
    SerializedName given = component.getAccessor().getAnnotation(SerializedName.class);
    return given == null ? component.getName() : given.value();
  }

  private Object array(TypeToken<?> element, JsonField field) {
    List<JsonField> items = field.items();
    Object array = Array.newInstance(element.getRawType(), items.size());
    for (int i = 0; i < items.size(); i++) {
      if (array instanceof byte[] bytes) {
        // Most tools print bytes without a sign.
        bytes[i] = (byte) JsonScalars.whole(items.get(i), Byte.MIN_VALUE, 255);
      } else {
        Array.set(array, i, read(element.getType(), items.get(i)));
      }
    }
    return array;
  }

  private Object collection(TypeToken<?> type, JsonField field) {
    Type element = argument(type, Collection.class, 0);
    List<Object> items = field.items().stream().map(item -> read(element, item)).toList();
    return create(
        field,
        () -> {
          if (type.isSubtypeOf(ImmutableCollection.class)) {
            return type.getRawType().getMethod("copyOf", Collection.class).invoke(null, items);
          }
          Collection<Object> collection = gson.fromJson(new JsonArray(), type.getType());
          collection.addAll(items);
          return collection;
        });
  }

  private Object map(TypeToken<?> type, JsonField field) {
    Type keys = argument(type, Map.class, 0);
    Type values = argument(type, Map.class, 1);
    var entries = new LinkedHashMap<Object, Object>();
    for (var entry : field.entries()) {
      if (entries.put(read(keys, entry.getKey()), read(values, entry.getValue())) != null) {
        throw JsonField.repeatedKey(entry.getKey().path());
      }
    }
    return create(
        field,
        () -> {
          if (type.isSubtypeOf(ImmutableMap.class)) {
            return type.getRawType().getMethod("copyOf", Map.class).invoke(null, entries);
          }
          if (type.getRawType() == Map.class) {
            return entries;
          }
          Map<Object, Object> map = gson.fromJson(new JsonObject(), type.getType());
          map.putAll(entries);
          return map;
        });
  }

  /** An object with one key, the name of the variant. */
  private Object variant(Class<?> type, JsonField field) {
    var variants = new LinkedHashMap<String, Class<?>>();
    leavesOf(type).forEach(variant -> variants.put(variant.getSimpleName(), variant));
    Set<String> keys = field.json().isJsonObject() ? field.members().keySet() : Set.of();
    String name = keys.size() == 1 ? keys.iterator().next() : "";
    Class<?> variant = variants.get(name);
    if (variant == null) {
      throw field.expected("an object whose only key is one of " + variants.keySet());
    }
    return read(variant, field.member(name, field.json().getAsJsonObject().get(name)));
  }

  private static Stream<Class<?>> leavesOf(Class<?> type) {
    return type.isInterface() && type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(JsonBinding::leavesOf)
        : Stream.of(type);
  }

  private Object any(JsonField field) {
    if (!(field.json() instanceof JsonPrimitive value)) {
      return read(field.json().isJsonArray() ? List.class : Map.class, field);
    }
    if (value.isNumber()) {
      return JsonScalars.anyNumber(field);
    }
    return read(value.isBoolean() ? boolean.class : String.class, field);
  }

  private static Type argument(TypeToken<?> type, Class<?> of, int index) {
    return type.resolveType(of.getTypeParameters()[index]).getType();
  }

  /** Runs a constructor or a codec, which may refuse the value. */
  private static Object create(JsonField field, Callable<Object> creation) {
    try {
      return Objects.requireNonNull(creation.call(), "expected a value, got: null");
    } catch (Exception e) {
      Throwable cause = Throwables.getRootCause(e);
      String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
      var error = JsonField.error(field.path(), reason.lines().findFirst().orElse(""));
      error.initCause(e);
      throw error;
    }
  }
}
