package io.roster.node.common.internal.json;

import com.google.gson.Gson;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a record of a sealed interface under its name, as {@link JsonBinding} reads it. */
final class JsonVariants implements TypeAdapterFactory {

  @Override
  public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
    Class<?> raw = type.getRawType();
    if (!raw.isRecord() || Stream.of(raw.getInterfaces()).noneMatch(Class::isSealed)) {
      return null;
    }
    TypeAdapter<T> components = gson.getDelegateAdapter(this, type);
    return new TypeAdapter<T>() {
      @Override
      public void write(JsonWriter out, T value) throws IOException {
        components.write(out.beginObject().name(raw.getSimpleName()), value);
        out.endObject();
      }

      @Override
      public T read(JsonReader in) {
        throw new IllegalStateException("invariant: JsonBinding reads this type");
      }
    }.nullSafe();
  }
}
