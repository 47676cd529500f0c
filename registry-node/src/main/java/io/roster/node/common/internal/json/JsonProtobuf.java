package io.roster.node.common.internal.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParser;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.Internal;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Reads and writes generated protobuf messages in Protobuf's standard JSON. Thread-safe. */
final class JsonProtobuf extends TypeAdapter<Message> {

  /** Keeps the nulls in a {@code Struct}, also where those of a record are omitted. */
  private static final Gson WITH_NULLS =
      new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

  private static final Pattern TIME = Pattern.compile("\"(\\d++-\\d++-\\d++T\\d++:[-+:.\\dZ]++)\"");

  private final Iterable<Class<?>> registered;
  private final Map<Class<?>, TypeRegistry> registries = new ConcurrentHashMap<>();

  JsonProtobuf(Iterable<Class<?>> registered) {
    this.registered = registered;
  }

  /**
   * @param whole the class of the message or argument that contains the field
   */
  Message read(Class<? extends Message> type, JsonField field, Class<?> whole) {
    Message.Builder message = Internal.getDefaultInstance(type).newBuilderForType();
    String json = field.json().toString();
    try {
      JsonFormat.parser().usingTypeRegistry(packedIn(whole)).merge(json, message);
      // The parser turns February 30 into March 2. In a string field, such a text stays as it is.
      Set<String> impossible = impossibleTimes(json);
      if (!impossible.isEmpty()) {
        impossible.removeAll(impossibleTimes(print(message, whole)));
      }
      if (!impossible.isEmpty()) {
        throw new InvalidProtocolBufferException("an invalid timestamp in " + impossible);
      }
      return message.build();
    } catch (InvalidProtocolBufferException | UninitializedMessageException e) {
      throw JsonField.error(
          field.path(),
          "expected Protobuf's standard JSON of %s, got: %s"
              .formatted(
                  message.getDescriptorForType().getFullName(),
                  JsonField.cut(String.valueOf(e.getMessage()))));
    }
  }

  private static Set<String> impossibleTimes(String json) {
    var impossible = new HashSet<String>();
    for (var time = TIME.matcher(json); time.find(); ) {
      try {
        var _ = Instant.parse(time.group(1));
      } catch (DateTimeParseException _) {
        impossible.add(time.group(1));
      }
    }
    return impossible;
  }

  @Override
  public Message read(JsonReader in) {
    throw new IllegalStateException("invariant: JsonBinding reads this type");
  }

  @Override
  public void write(JsonWriter out, Message message) {
    try {
      WITH_NULLS.toJson(JsonParser.parseString(print(message, message.getClass())), out);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private String print(MessageOrBuilder message, Class<?> whole)
      throws InvalidProtocolBufferException {
    return JsonFormat.printer().usingTypeRegistry(packedIn(whole)).print(message);
  }

  private TypeRegistry packedIn(Class<?> type) {
    return registries.computeIfAbsent(type, _ -> PackedTypes.of(type, registered));
  }
}
