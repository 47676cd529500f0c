package io.roster.node.common.internal.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes Protobuf's standard JSON. Thread-safe. */
final class StandardProtobuf implements JsonSerializer<Message> {
  private final Iterable<Class<?>> registered;
  private final Map<Class<?>, JsonFormat.Printer> printers = new ConcurrentHashMap<>();

  StandardProtobuf(Iterable<Class<?>> registered) {
    this.registered = registered;
  }

  @Override
  public JsonElement serialize(Message message, Type type, JsonSerializationContext context) {
    try {
      return JsonParser.parseString(
          printers.computeIfAbsent(message.getClass(), this::printer).print(message));
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private JsonFormat.Printer printer(Class<?> type) {
    var packed = new PackedTypes(type, registered).all().values();
    return JsonFormat.printer().usingTypeRegistry(TypeRegistry.newBuilder().add(packed).build());
  }
}
