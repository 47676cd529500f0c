package io.roster.testkit.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A JSON object on one line. Doubles get three decimals, and empty optionals become null. */
public final class JsonLine {
  private static final Gson GSON =
      new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  public JsonLine put(String key, Object value) {
    fields.put(key, plain(value));
    return this;
  }

  private static @Nullable Object plain(Object value) {
    return switch (value) {
      case Double number -> BigDecimal.valueOf(number).setScale(3, RoundingMode.HALF_UP);
      case OptionalLong number -> number.isPresent() ? number.getAsLong() : null;
      case OptionalDouble number -> number.isPresent() ? plain(number.getAsDouble()) : null;
      case Optional<?> optional -> optional.map(JsonLine::plain).orElse(null);
      case JsonLine nested -> nested.fields;
      case List<?> list -> list.stream().map(JsonLine::plain).toList();
      default -> value;
    };
  }

  @Override
  public String toString() {
    return GSON.toJson(fields);
  }
}
