package io.roster.node.common.internal.json;

import com.google.common.primitives.UnsignedLong;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Internal;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.NullValue;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads a generated protobuf message from Protobuf's standard JSON. A well-known type can also be
 * an object with its fields, as in a reply. Protobuf's own parser would refuse that form.
 *
 * @param isStandard whether a {@code Struct} that fits both forms is read as the standard says
 */
record JsonProtobuf(PackedTypes packed, boolean isStandard) {

  private static final String TYPE_KEY = "@type";

  private static final Map<Descriptor, Function<JsonField, Message>> SPECIAL_FORMS =
      Map.of(
          Timestamp.getDescriptor(), WellKnownTypes::timestamp,
          Duration.getDescriptor(), WellKnownTypes::duration,
          FieldMask.getDescriptor(), WellKnownTypes::fieldMask,
          Struct.getDescriptor(), WellKnownTypes::struct,
          ListValue.getDescriptor(), WellKnownTypes::list,
          Value.getDescriptor(), WellKnownTypes::value);

  Message read(Class<? extends Message> type, JsonField field) {
    return read(Internal.getDefaultInstance(type).newBuilderForType(), field);
  }

  private Message read(Message.Builder message, JsonField field) {
    Descriptor type = message.getDescriptorForType();
    Function<JsonField, Message> special = SPECIAL_FORMS.get(type);
    boolean isObject = field.json().isJsonObject();
    if (special != null && isFreeForm(type)) {
      return byFields(message, field).orElseGet(() -> special.apply(field));
    } else if (special != null && !isObject) {
      return special.apply(field);
    } else if (isWrapper(type) && !isObject) {
      set(message, type.getFields().getFirst(), field);
      return message.build();
    } else if (type.equals(Any.getDescriptor()) && field.members().containsKey(TYPE_KEY)) {
      return any(field);
    }
    return fill(message, field);
  }

  /** Any object is a standard {@code Struct}, so the form of a reply is tried first. */
  private Optional<Message> byFields(Message.Builder message, JsonField field) {
    try {
      return !isStandard && field.json() instanceof JsonObject object && !object.isEmpty()
          ? Optional.of(fill(message, field))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private Any any(JsonField field) {
    var rest = new JsonObject();
    field.members().forEach(rest::add);
    JsonField url = field.member(TYPE_KEY, rest.remove(TYPE_KEY));
    Descriptor type = packed.find(url);
    boolean isSpecial =
        SPECIAL_FORMS.containsKey(type) || isWrapper(type) || type.equals(Any.getDescriptor());
    JsonField content =
        isSpecial && rest.keySet().equals(Set.of("value"))
            ? field.member("value", rest.get("value"))
            : new JsonField(field.path(), rest);
    return Any.newBuilder()
        .setTypeUrl(url.json().getAsString())
        .setValue(read(DynamicMessage.newBuilder(type), content).toByteString())
        .build();
  }

  /** Whether it is a {@code Struct} or a part of one. */
  private static boolean isFreeForm(Descriptor type) {
    return type.getFile().equals(Struct.getDescriptor().getFile());
  }

  private static boolean isWrapper(Descriptor type) {
    return type.getFile().equals(StringValue.getDescriptor().getFile());
  }

  /** For all other fields, null means that they are not set. */
  private static boolean holdsNull(FieldDescriptor field) {
    return !isFreeForm(field.getContainingType())
        && switch (field.getType()) {
          case MESSAGE -> field.getMessageType().equals(Value.getDescriptor());
          case ENUM -> field.getEnumType().equals(NullValue.getDescriptor());
          default -> false;
        };
  }

  /** The fields that have a value, by their JSON names. */
  static Map<String, Object> fieldsOf(Message message) {
    var fields = new LinkedHashMap<String, Object>();
    message
        .getAllFields()
        .forEach((field, value) -> fields.put(field.getJsonName(), shown(field, value)));
    return fields;
  }

  private static Object shown(FieldDescriptor field, Object value) {
    if (value instanceof List<?> items) {
      return items.stream().map(item -> shown(field, item)).toList();
    }
    if (field.isMapField()) {
      return field.getMessageType().getFields().stream()
          .map(part -> shown(part, ((Message) value).getField(part)))
          .toList();
    }
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedLong((int) value);
      case UINT64, FIXED64 -> UnsignedLong.fromLongBits((long) value).bigIntegerValue();
      case BYTES -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
      case ENUM -> ((EnumValueDescriptor) value).getName();
      default -> value;
    };
  }

  private Message fill(Message.Builder message, JsonField object) {
    List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
    var given = new HashSet<Object>();
    for (var member : object.members().entrySet()) {
      String key = member.getKey();
      JsonField value = object.member(key, member.getValue());
      FieldDescriptor field =
          fields.stream()
              .filter(it -> it.getName().equals(key) || it.getJsonName().equals(key))
              .findFirst()
              .orElseThrow(() -> value.unknownKey(fields.stream().map(FieldDescriptor::getName)));
      if (!value.json().isJsonNull() || (holdsNull(field) && !field.isRepeated())) {
        if (!given.add(field.getContainingOneof() == null ? field : field.getContainingOneof())) {
          throw JsonField.error(value.path(), "expected one value for a field or oneof, got: two");
        }
        set(message, field, value);
      }
    }
    if (!message.isInitialized()) {
      throw object.expected("the fields " + message.findInitializationErrors());
    }
    return message.build();
  }

  private void set(Message.Builder message, FieldDescriptor field, JsonField value) {
    if (field.isMapField()) {
      var keys = new HashSet<Object>();
      List<FieldDescriptor> parts = field.getMessageType().getFields();
      for (var pair : value.entries()) {
        Message.Builder entry = message.newBuilderForField(field);
        set(entry, parts.getFirst(), pair.getKey());
        set(entry, parts.getLast(), pair.getValue());
        if (!keys.add(entry.getField(parts.getFirst()))) {
          throw JsonField.repeatedKey(pair.getKey().path());
        }
        message.addRepeatedField(field, entry.build());
      }
    } else if (field.isRepeated()) {
      value.items().forEach(item -> message.addRepeatedField(field, single(message, field, item)));
    } else {
      message.setField(field, single(message, field, value));
    }
  }

  private Object single(Message.Builder parent, FieldDescriptor field, JsonField value) {
    return switch (field.getType()) {
      case INT32, SINT32, SFIXED32 -> scalar(int.class, value);
      case INT64, SINT64, SFIXED64 -> scalar(long.class, value);
      case UINT32, FIXED32 -> (int) JsonScalars.whole(value, 0, 0xffff_ffffL);
      case UINT64, FIXED64 ->
          JsonScalars.whole(value, BigInteger.ZERO, UnsignedLong.MAX_VALUE.bigIntegerValue())
              .longValue();
      case FLOAT -> scalar(float.class, value);
      case DOUBLE -> scalar(double.class, value);
      case BOOL -> scalar(boolean.class, value);
      case STRING -> scalar(String.class, value);
      case BYTES -> bytes(value);
      case ENUM -> constant(field, value);
      // The two forms of a Struct do not mix, or a standard one would lose its key "fields".
      case MESSAGE, GROUP ->
          isFreeForm(field.getContainingType())
              ? fill(parent.newBuilderForField(field), value)
              : read(parent.newBuilderForField(field), value);
    };
  }

  private static EnumValueDescriptor constant(FieldDescriptor field, JsonField value) {
    EnumDescriptor type = field.getEnumType();
    if (value.json().isJsonNull() && holdsNull(field)) {
      return NullValue.NULL_VALUE.getValueDescriptor();
    }
    if (value.json() instanceof JsonPrimitive given && given.getAsString().matches("-?\\d+")) {
      int number = (int) scalar(int.class, value);
      if (!field.legacyEnumFieldTreatedAsClosed() || type.findValueByNumber(number) != null) {
        return type.findValueByNumberCreatingIfUnknown(number);
      }
    }
    var names = type.getValues().stream().map(EnumValueDescriptor::getName);
    return type.findValueByName(JsonScalars.oneOf(value, names.toList()));
  }

  private static Object scalar(Class<?> type, JsonField value) {
    return JsonScalars.read(type, value).orElseThrow();
  }

  private static ByteString bytes(JsonField value) {
    try {
      String standard = value.text("Base64").replace('-', '+').replace('_', '/');
      return ByteString.copyFrom(Base64.getDecoder().decode(standard));
    } catch (IllegalArgumentException _) {
      throw value.expected("Base64");
    }
  }
}
