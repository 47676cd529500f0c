package io.roster.node.common.internal.json;

import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Internal;
import com.google.protobuf.Message;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a generated protobuf message from an object with the names of its fields. */
final class JsonProtobuf {

  private JsonProtobuf() {}

  static Message read(Class<? extends Message> type, JsonField field) {
    return fill(Internal.getDefaultInstance(type).newBuilderForType(), field);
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

  private static Message fill(Message.Builder message, JsonField object) {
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
      if (!value.json().isJsonNull()) {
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

  private static void set(Message.Builder message, FieldDescriptor field, JsonField value) {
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

  private static Object single(Message.Builder parent, FieldDescriptor field, JsonField value) {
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
      case ENUM -> {
        var names = field.getEnumType().getValues().stream().map(EnumValueDescriptor::getName);
        yield field.getEnumType().findValueByName(JsonScalars.oneOf(value, names.toList()));
      }
      case MESSAGE, GROUP -> fill(parent.newBuilderForField(field), value);
    };
  }

  private static Object scalar(Class<?> type, JsonField value) {
    return JsonScalars.read(type, value).orElseThrow();
  }

  private static ByteString bytes(JsonField value) {
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(value.text("Base64")));
    } catch (IllegalArgumentException _) {
      throw value.expected("Base64");
    }
  }
}
