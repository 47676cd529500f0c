package io.roster.node.common.internal.json;

import com.google.gson.Gson;
import com.google.gson.JsonNull;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.codec.Conversion;
import io.roster.net.internal.codec.LocalCodec;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the types that the codec supports and Gson does not. A time is ISO 8601 text, an empty
 * optional is null, and a class with a codec is its form. {@link JsonBinding} reads them.
 */
record JsonValues(LocalCodec<?> codec) implements TypeAdapterFactory {

  @Override
  public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
    Function<Object, ?> shown = shown(type.getRawType());
    if (shown == null) {
      return null;
    }
    return new TypeAdapter<T>() {
      @Override
      public void write(JsonWriter out, @Nullable T value) throws IOException {
        gson.getAdapter(Object.class).write(out, value == null ? null : shown.apply(value));
      }

      @Override
      public T read(JsonReader in) {
        throw new IllegalStateException("invariant: JsonBinding reads this type");
      }
    };
  }

  private @Nullable Function<Object, ?> shown(Class<?> raw) {
    Conversion added = codec.addedCodecOf(raw).orElse(null);
    if (added != null) {
      return added.to();
    } else if (JsonTimes.isTime(raw)) {
      return JsonTimes::write;
    } else if (raw == ReplyTo.class) {
      return String::valueOf;
    } else if (raw == Optional.class) {
      return it -> orNull((Optional<?>) it);
    } else if (raw == OptionalInt.class) {
      return it -> orNull(((OptionalInt) it).stream().boxed().findAny());
    } else if (raw == OptionalLong.class) {
      return it -> orNull(((OptionalLong) it).stream().boxed().findAny());
    } else if (raw == OptionalDouble.class) {
      return it -> orNull(((OptionalDouble) it).stream().boxed().findAny());
    }
    return null;
  }

  private static Object orNull(Optional<?> value) {
    return value.isPresent() ? value.get() : JsonNull.INSTANCE;
  }
}
