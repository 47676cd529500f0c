package io.roster.node.common.internal.json;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Map.entry;

import io.roster.net.internal.input.Quantities;
import java.time.DateTimeException;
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
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Dates, times and durations in JSON, as ISO 8601 text. An instant needs an offset. */
final class JsonTimes {

  private static final int CHARS_MAX = 100;

  /** The default parsers refuse some offsets of ISO 8601, such as +0100 and +01. */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .parseLenient()
          .appendOffset("+HH", "Z")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private static final DateTimeFormatter DATE_AND_TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .appendLiteral('T')
          .append(TIME)
          .appendPattern("['['VV']']")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  /** Only the first form reaches {@link Instant#MAX}. */
  private static final DateTimeFormatter INSTANT =
      new DateTimeFormatterBuilder()
          .appendOptional(DateTimeFormatter.ISO_INSTANT)
          .appendOptional(DATE_AND_TIME)
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private record Format(String what, Function<String, Object> parse) {}

  private static final String MOMENT = "a time with an offset, such as 2026-03-04T10:15:30Z";

  private static final Map<Class<?>, Format> FORMATS =
      Map.ofEntries(
          format(Duration.class, "a duration such as 90s or PT1M30S", JsonTimes::duration),
          format(Instant.class, MOMENT, text -> INSTANT.parse(text, Instant::from)),
          format(Date.class, MOMENT, text -> Date.from(INSTANT.parse(text, Instant::from))),
          format(OffsetDateTime.class, MOMENT, text -> OffsetDateTime.parse(text, DATE_AND_TIME)),
          format(ZonedDateTime.class, MOMENT, text -> ZonedDateTime.parse(text, DATE_AND_TIME)),
          format(LocalDate.class, "a date such as 2026-03-04", LocalDate::parse),
          format(
              LocalDateTime.class,
              "a time without an offset, such as 2026-03-04T10:15:30",
              LocalDateTime::parse),
          format(LocalTime.class, "a time of day such as 22:15:30", LocalTime::parse),
          format(
              OffsetTime.class,
              "a time of day such as 22:15:30+01:00",
              text -> OffsetTime.parse(text, TIME)),
          format(MonthDay.class, "a month and a day such as --03-04", MonthDay::parse),
          format(Period.class, "a period such as P1Y2M3D", Period::parse),
          format(Year.class, "a year such as 2026", Year::parse),
          format(YearMonth.class, "a month such as 2026-03", YearMonth::parse),
          format(ZoneId.class, "a time zone such as Europe/Paris", ZoneId::of),
          format(ZoneOffset.class, "an offset such as +01:00", ZoneOffset::of));

  private JsonTimes() {}

  private static Map.Entry<Class<?>, Format> format(
      Class<?> type, String what, Function<String, Object> parse) {
    return entry(type, new Format(what, parse));
  }

  static boolean isTime(Class<?> type) {
    return FORMATS.containsKey(type) || ZoneId.class.isAssignableFrom(type);
  }

  @SuppressWarnings("JavaUtilDate") // the user has chosen the class
  static String write(Object time) {
    return String.valueOf(time instanceof Date date ? Instant.ofEpochMilli(date.getTime()) : time);
  }

  static Object read(Class<?> type, JsonField field) {
    Format format = Objects.requireNonNull(FORMATS.get(type));
    String text = field.text(format.what).strip();
    if (text.length() > CHARS_MAX) {
      throw field.expected(format.what);
    }
    try {
      // RFC 3339 allows a space for the T, and ISO 8601 a comma before the fraction of a second.
      return format.parse.apply(
          text.replaceFirst("(?<=-\\d\\d) (?=\\d)", "T").replaceFirst("(?<=:\\d\\d),", "."));
    } catch (DateTimeException | ArithmeticException | IllegalArgumentException _) {
      throw field.expected(format.what);
    }
  }

  /** Unlike an option, it needs a unit and is not shortened to the range of nanoseconds. */
  private static Duration duration(String text) {
    if (text.matches("[-+]?[Pp].*")) {
      return Duration.parse(text);
    }
    checkArgument(text.matches(".*\\p{L}"));
    Duration duration = Quantities.duration(text, ChronoUnit.SECONDS);
    checkArgument(duration.abs().toNanos() < Long.MAX_VALUE);
    return duration;
  }
}
