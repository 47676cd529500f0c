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
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Dates, times and durations in JSON. They are written in ISO 8601. They are also read as databases
 * and logs print them, if that is unambiguous: the year comes first, and an instant has an offset.
 */
final class JsonTimes {

  private static final int CHARS_MAX = 100;

  private static final Pattern DATE_AND_TIME =
      Pattern.compile(
          """
          (?: (?<year>\\d{4}) [-/.] (?<month>\\d\\d?) [-/.] (?<day>\\d\\d?) (?:$|T|\\s+) )?
          (?: (?<hour>\\d\\d?) : (?<minute>\\d\\d) (?<seconds>:\\d\\d (?:[.,]\\d{1,9})? )? \\s*
              (?<utc>Z|UTC|GMT)? (?: (?<hours>[-+]\\d\\d) (?: :? (?<minutes>\\d\\d) )? )?
              (?<zone>\\[.+])? )?
          """,
          Pattern.COMMENTS | Pattern.CASE_INSENSITIVE);

  private record Format(String what, Function<String, Object> parse) {}

  private static final String MOMENT = "a time with an offset, such as 2026-03-04T10:15:30Z";

  private static final Map<Class<?>, Format> FORMATS =
      Map.ofEntries(
          format(Duration.class, "a duration such as 90s or PT1M30S", JsonTimes::duration),
          format(Instant.class, MOMENT, Instant::parse),
          format(Date.class, MOMENT, text -> Date.from(Instant.parse(text))),
          format(OffsetDateTime.class, MOMENT, OffsetDateTime::parse),
          format(ZonedDateTime.class, MOMENT, ZonedDateTime::parse),
          format(LocalDate.class, "a date such as 2026-03-04", LocalDate::parse),
          format(
              LocalDateTime.class,
              "a time without an offset, such as 2026-03-04T10:15:30",
              LocalDateTime::parse),
          format(LocalTime.class, "a time of day such as 22:15:30", LocalTime::parse),
          format(OffsetTime.class, "a time of day such as 22:15:30+01:00", OffsetTime::parse),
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
      return format.parse.apply(isoTime(text));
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

  /** Returns other text unchanged. */
  private static String isoTime(String text) {
    Matcher time = DATE_AND_TIME.matcher(text);
    if (!time.matches()) {
      return text;
    }
    var iso = new StringBuilder();
    if (time.group("year") != null) {
      iso.append(time.group("year") + "-" + padded(time, "month") + "-" + padded(time, "day"));
    }
    if (time.group("hour") != null) {
      iso.append(iso.isEmpty() ? "" : "T")
          .append(padded(time, "hour") + ":" + time.group("minute"))
          .append(Objects.requireNonNullElse(time.group("seconds"), ":00").replace(',', '.'))
          .append(offset(time))
          .append(Objects.requireNonNullElse(time.group("zone"), ""));
    }
    return iso.toString();
  }

  private static String offset(Matcher time) {
    if (time.group("hours") == null) {
      return time.group("utc") == null ? "" : "Z";
    }
    return time.group("hours") + ":" + Objects.requireNonNullElse(time.group("minutes"), "00");
  }

  private static String padded(Matcher time, String group) {
    return String.format(Locale.ROOT, "%02d", Integer.parseInt(time.group(group)));
  }
}
