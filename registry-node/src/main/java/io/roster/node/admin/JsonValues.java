package io.roster.node.admin;

import static java.util.Map.entry;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.codec.Conversion;
import io.roster.net.internal.codec.LocalCodec;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the types that the codec supports and Gson does not. A time is ISO 8601 text, an
 * empty optional is null, and a class with a codec is its form.
 */
record JsonValues(LocalCodec<?> codec, Optional<ReplyTo<Object>> replyTo)
    implements TypeAdapterFactory {

  private static final Map<Class<?>, Function<String, Object>> TIMES =
      Map.ofEntries(
          entry(Duration.class, Duration::parse),
          entry(Instant.class, Instant::parse),
          entry(LocalDate.class, LocalDate::parse),
          entry(LocalDateTime.class, LocalDateTime::parse),
          entry(LocalTime.class, LocalTime::parse),
          entry(MonthDay.class, MonthDay::parse),
          entry(OffsetDateTime.class, OffsetDateTime::parse),
          entry(OffsetTime.class, OffsetTime::parse),
          entry(Period.class, Period::parse),
          entry(Year.class, Year::parse),
          entry(YearMonth.class, YearMonth::parse),
          entry(ZoneOffset.class, ZoneOffset::of),
          entry(ZonedDateTime.class, ZonedDateTime::parse));

  @Override
  @SuppressWarnings("unchecked") // each adapter returns instances of the type it was chosen for
  public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
    return (TypeAdapter<T>) adapter(gson, type.getRawType(), type.getType());
  }

  private @Nullable Adapter adapter(Gson gson, Class<?> raw, Type type) {
    Conversion added = codec.addedCodecOf(raw).orElse(null);
    if (added != null) {
      return new Adapter(
          gson, added.to(), json -> added.from().apply(gson.fromJson(json, added.form())));
    }
    Function<String, Object> parser = parser(raw);
    if (parser != null) {
      return new Adapter(gson, JsonValues::text, json -> parser.apply(json.getAsString()));
    }
    if (raw == Optional.class) {
      Type content =
          type instanceof ParameterizedType generic
              ? generic.getActualTypeArguments()[0]
              : Object.class;
      return optional(gson, content, it -> (Optional<?>) it, Optional::of, Optional.empty());
    }
    return optionalNumber(gson, raw);
  }

  private @Nullable Function<String, Object> parser(Class<?> raw) {
    if (raw == ReplyTo.class) {
      return _ -> replyTo.orElseThrow(() -> new JsonSyntaxException("a send has no reply handle"));
    } else if (raw == Date.class) {
      return text -> Date.from(Instant.parse(text));
    }
    return ZoneId.class.isAssignableFrom(raw) && raw != ZoneOffset.class
        ? ZoneId::of
        : TIMES.get(raw);
  }

  @SuppressWarnings("JavaUtilDate") // the user has chosen the class
  private static String text(Object value) {
    return String.valueOf(
        value instanceof Date date ? Instant.ofEpochMilli(date.getTime()) : value);
  }

  private static @Nullable Adapter optionalNumber(Gson gson, Class<?> raw) {
    if (raw == OptionalInt.class) {
      return optional(
          gson,
          Integer.class,
          it -> ((OptionalInt) it).stream().boxed().findAny(),
          it -> OptionalInt.of((int) it),
          OptionalInt.empty());
    } else if (raw == OptionalLong.class) {
      return optional(
          gson,
          Long.class,
          it -> ((OptionalLong) it).stream().boxed().findAny(),
          it -> OptionalLong.of((long) it),
          OptionalLong.empty());
    } else if (raw == OptionalDouble.class) {
      return optional(
          gson,
          Double.class,
          it -> ((OptionalDouble) it).stream().boxed().findAny(),
          it -> OptionalDouble.of((double) it),
          OptionalDouble.empty());
    }
    return null;
  }

  private static Adapter optional(
      Gson gson,
      Type content,
      Function<Object, Optional<?>> open,
      Function<Object, Object> wrap,
      Object empty) {
    return new Adapter(
        gson,
        value -> open.apply(value).map(Object.class::cast).orElse(JsonNull.INSTANCE),
        json -> json.isJsonNull() ? empty : wrap.apply(gson.fromJson(json, content)));
  }

  /**
   * Not a {@code JsonDeserializer}, because Gson would then accept null without calling the parser.
   */
  private static final class Adapter extends TypeAdapter<Object> {
    private final Gson gson;
    private final Function<Object, ?> shown;
    private final Function<JsonElement, Object> parser;

    Adapter(Gson gson, Function<Object, ?> shown, Function<JsonElement, Object> parser) {
      this.gson = gson;
      this.shown = shown;
      this.parser = parser;
    }

    @Override
    public void write(JsonWriter out, @Nullable Object value) throws IOException {
      gson.getAdapter(Object.class).write(out, value == null ? null : shown.apply(value));
    }

    @Override
    public Object read(JsonReader in) {
      return parser.apply(JsonParser.parseReader(in));
    }
  }
}
