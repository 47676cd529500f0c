package io.roster.net.internal.input;

import static io.roster.net.internal.input.UserValues.refusal;

import com.google.common.collect.Comparators;
import io.roster.core.internal.log.Loggers;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses whole numbers, durations and sizes. Every form of HOCON has its meaning in HOCON. Other
 * input causes an {@link IllegalArgumentException}.
 */
public final class Quantities {

  private static final String NUMBER =
      "(?:\\d{1,30}(?:\\.\\d{0,30})?|\\.\\d{1,30})(?:e[+-]?\\d\\d?)?";
  private static final Pattern SIGNED = Pattern.compile("[+-]?" + NUMBER);
  private static final Pattern AMOUNT = Pattern.compile("([+-]?" + NUMBER + ") *([a-z]+)");
  private static final Pattern PART = Pattern.compile("\\G *(" + NUMBER + ") *([a-zµ]+)");

  /** A point before three digits can also separate thousands. */
  private static final Pattern AMBIGUOUS = Pattern.compile("[+-]?[1-9]\\d{0,2}\\.\\d{3}");

  private static final String DURATION = "a duration such as 20s, 1m30s or PT30S";
  private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  private static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE);

  private Quantities() {}

  public static int wholeInt(String value) {
    long number = wholeNumber(value);
    if (number != (int) number) {
      throw notWhole(value + " (out of range)");
    }
    return (int) number;
  }

  /** Accepts {@code 100_000} and {@code 2.0}, but not {@code 100.000}. */
  public static long wholeNumber(String value) {
    String digits = normalized(value).replaceAll("(?<=\\d)_(?=\\d)", "");
    if (AMBIGUOUS.matcher(digits).matches()) {
      throw notWhole(value + ", which is ambiguous; write it without a point");
    }
    if (!SIGNED.matcher(digits).matches()) {
      throw notWhole(value + "; only _ may separate digits");
    }
    try {
      return new BigDecimal(digits).longValueExact();
    } catch (ArithmeticException e) {
      throw notWhole(value + " (a fraction, or out of range)");
    }
  }

  private static IllegalArgumentException notWhole(String got) {
    return new IllegalArgumentException("expected a whole number, got: " + got);
  }

  /** The duration of an option. A number without a unit is milliseconds, and logs a warning. */
  public static Duration duration(String option, String value) {
    String text = normalized(value);
    if (SIGNED.matcher(text).matches() && new BigDecimal(text).signum() != 0) {
      Loggers.of(Quantities.class)
          .warn(
              "option {}: {} has no unit and means milliseconds; write {}s for seconds, or {}ms",
              option,
              text,
              text,
              text);
    }
    return duration(value, ChronoUnit.MILLIS);
  }

  /**
   * A duration of at most 292 years; a longer one is shortened to that.
   *
   * @param bare the unit of a number that has none
   */
  public static Duration duration(String value, ChronoUnit bare) {
    String text = normalized(value);
    if (SIGNED.matcher(text).matches()) {
      return Duration.ofNanos(saturated(nanos(text, bare)));
    }
    if (UserValues.text(value).matches("[\\d.]+ ?M")) {
      throw refusal(
          "m for minutes or d for days, because M is ambiguous and can mean months", value);
    }
    if (text.matches("[+-]?p.*")) {
      try {
        return Comparators.max(LONGEST.negated(), Comparators.min(Duration.parse(text), LONGEST));
      } catch (DateTimeParseException e) {
        throw refusal(DURATION + ", without weeks, months or years", value);
      }
    }
    var total = BigDecimal.ZERO;
    String parts = text.replaceFirst("^[+-]", "");
    int end = 0;
    for (var part = PART.matcher(parts); part.find(); end = part.end()) {
      total = total.add(nanos(part.group(1), timeUnit(part.group(2), value)));
    }
    if (end == 0 || end < parts.length()) {
      throw refusal(DURATION, value);
    }
    return Duration.ofNanos(saturated(text.startsWith("-") ? total.negate() : total));
  }

  private static BigDecimal nanos(String number, ChronoUnit unit) {
    return new BigDecimal(number).multiply(BigDecimal.valueOf(unit.getDuration().toNanos()));
  }

  private static ChronoUnit timeUnit(String unit, String value) {
    return switch (unit.length() > 2 ? unit.replaceFirst("s$", "") : unit) {
      case "ns", "nano", "nanosecond" -> ChronoUnit.NANOS;
      case "us", "µs", "micro", "microsecond" -> ChronoUnit.MICROS;
      case "ms", "msec", "milli", "millisecond" -> ChronoUnit.MILLIS;
      case "s", "sec", "second" -> ChronoUnit.SECONDS;
      case "m", "min", "minute" -> ChronoUnit.MINUTES;
      case "h", "hr", "hour" -> ChronoUnit.HOURS;
      case "d", "day" -> ChronoUnit.DAYS;
      case "w", "week" -> ChronoUnit.WEEKS;
      default -> throw refusal(DURATION, value);
    };
  }

  /**
   * A size in bytes. In any case of letters, M, Mi and MiB are 2<sup>20</sup>, and MB a million.
   */
  public static long bytes(String value) {
    String expected = "a size such as 16MiB";
    String text = normalized(value);
    if (text.matches(".*\\d")) {
      return wholeNumber(value);
    }
    var size = AMOUNT.matcher(text);
    if (!size.matches()) {
      throw refusal(expected, value);
    }
    long unit =
        switch (size.group(2).replaceFirst("(?<=byte)s$", "")) {
          case "b", "byte" -> 1;
          case "kb", "kilobyte" -> 1_000;
          case "mb", "megabyte" -> 1_000_000;
          case "gb", "gigabyte" -> 1_000_000_000;
          case "k", "ki", "kib", "kibibyte" -> 1 << 10;
          case "m", "mi", "mib", "mebibyte" -> 1 << 20;
          case "g", "gi", "gib", "gibibyte" -> 1 << 30;
          default -> throw refusal(expected, value);
        };
    return saturated(new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(unit)));
  }

  private static String normalized(String value) {
    return UserValues.text(value).toLowerCase(Locale.ROOT);
  }

  private static long saturated(BigDecimal number) {
    return number.min(LONG_MAX).max(LONG_MAX.negate()).longValue();
  }
}
