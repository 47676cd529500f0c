package io.roster.net.codec.internal.type;

import com.google.common.collect.Maps;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.internal.codec.Conversion;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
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
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/** The forms in which value types of the JDK are encoded. They are part of the wire format. */
@SuppressWarnings("JavaUtilDate") // the user has chosen the class
public final class JdkValues {

  /** In a message. Comparing and printing a number takes more than linear time. */
  private static final int NUMBER_BYTES_MAX = 1 << 16;

  private static final int LOCALE_CHARS_MAX = 256;

  record Decimal(BigInteger unscaled, int scale) {}

  record DateAndTime(LocalDate date, LocalTime time) {}

  record TimeAtOffset(LocalTime time, ZoneOffset offset) {}

  record DateTimeAtOffset(LocalDate date, LocalTime time, ZoneOffset offset) {}

  record DateTimeInZone(LocalDate date, LocalTime time, ZoneOffset offset, ZoneId zone) {}

  record Pair(int first, int second) {}

  record Triple(int years, int months, int days) {}

  record MaybeInt(Optional<Integer> value) {}

  record MaybeLong(Optional<Long> value) {}

  record MaybeDouble(Optional<Double> value) {}

  public static final Map<Class<?>, Conversion> BY_TYPE =
      Maps.uniqueIndex(
          List.of(
              of(BigInteger.class, byte[].class, BigInteger::toByteArray, BigInteger::new),
              of(
                  BigDecimal.class,
                  Decimal.class,
                  it -> new Decimal(it.unscaledValue(), it.scale()),
                  it -> new BigDecimal(it.unscaled(), it.scale())),
              of(LocalDate.class, Long.class, LocalDate::toEpochDay, LocalDate::ofEpochDay),
              of(LocalTime.class, Long.class, LocalTime::toNanoOfDay, LocalTime::ofNanoOfDay),
              of(
                  LocalDateTime.class,
                  DateAndTime.class,
                  it -> new DateAndTime(it.toLocalDate(), it.toLocalTime()),
                  it -> LocalDateTime.of(it.date(), it.time())),
              of(
                  OffsetTime.class,
                  TimeAtOffset.class,
                  it -> new TimeAtOffset(it.toLocalTime(), it.getOffset()),
                  it -> OffsetTime.of(it.time(), it.offset())),
              of(
                  OffsetDateTime.class,
                  DateTimeAtOffset.class,
                  it -> new DateTimeAtOffset(it.toLocalDate(), it.toLocalTime(), it.getOffset()),
                  it -> OffsetDateTime.of(it.date(), it.time(), it.offset())),
              of(
                  ZonedDateTime.class,
                  DateTimeInZone.class,
                  it ->
                      new DateTimeInZone(
                          it.toLocalDate(), it.toLocalTime(), it.getOffset(), it.getZone()),
                  it ->
                      ZonedDateTime.ofInstant(it.date().atTime(it.time()), it.offset(), it.zone())),
              of(ZoneId.class, String.class, ZoneId::getId, ZoneId::of),
              of(
                  ZoneOffset.class,
                  Integer.class,
                  ZoneOffset::getTotalSeconds,
                  ZoneOffset::ofTotalSeconds),
              of(
                  Period.class,
                  Triple.class,
                  it -> new Triple(it.getYears(), it.getMonths(), it.getDays()),
                  it -> Period.of(it.years(), it.months(), it.days())),
              of(Year.class, Integer.class, Year::getValue, Year::of),
              of(
                  YearMonth.class,
                  Pair.class,
                  it -> new Pair(it.getYear(), it.getMonthValue()),
                  it -> YearMonth.of(it.first(), it.second())),
              of(
                  MonthDay.class,
                  Pair.class,
                  it -> new Pair(it.getMonthValue(), it.getDayOfMonth()),
                  it -> MonthDay.of(it.first(), it.second())),
              of(Date.class, Long.class, Date::getTime, Date::new),
              of(Currency.class, String.class, Currency::getCurrencyCode, Currency::getInstance),
              of(URI.class, String.class, URI::toString, URI::create),
              of(Locale.class, String.class, JdkValues::textOf, JdkValues::toLocale),
              of(
                  OptionalInt.class,
                  MaybeInt.class,
                  it -> new MaybeInt(it.stream().boxed().findAny()),
                  it -> it.value().map(OptionalInt::of).orElseGet(OptionalInt::empty)),
              of(
                  OptionalLong.class,
                  MaybeLong.class,
                  it -> new MaybeLong(it.stream().boxed().findAny()),
                  it -> it.value().map(OptionalLong::of).orElseGet(OptionalLong::empty)),
              of(
                  OptionalDouble.class,
                  MaybeDouble.class,
                  it -> new MaybeDouble(it.stream().boxed().findAny()),
                  it -> it.value().map(OptionalDouble::of).orElseGet(OptionalDouble::empty))),
          Conversion::type);

  private static final Map<Class<?>, Object> ABSENT =
      Map.of(
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  /** Unlike other defaults, these are written, because release 7 requires their fields. */
  private static final Map<Class<?>, Object> ZEROS =
      Map.of(BigInteger.class, BigInteger.ZERO, BigDecimal.class, BigDecimal.ZERO);

  private JdkValues() {}

  private static <T, F> Conversion of(
      Class<T> type, Class<F> form, Function<T, F> to, Function<F, T> from) {
    return Conversion.of(type.getSimpleName(), type, form, to, from);
  }

  static boolean isImmutable(Class<?> type) {
    return BY_TYPE.containsKey(type) && type != Date.class;
  }

  static Optional<Object> absent(Class<?> type) {
    return Optional.ofNullable(ABSENT.get(type));
  }

  static Optional<Object> zero(Class<?> type) {
    return Optional.ofNullable(ZEROS.get(type));
  }

  /** Checks the form of a value in a message. */
  static void requireSmall(Object form) throws CodecException {
    if (form instanceof byte[] number && number.length > NUMBER_BYTES_MAX) {
      throw new CodecException(
          Kind.LIMIT,
          "expected a number of at most " + NUMBER_BYTES_MAX + " bytes, got: " + number.length);
    }
  }

  /** The language tag, or {@code language_country_variant} if no tag describes the locale. */
  private static String textOf(Locale locale) {
    String tag = locale.toLanguageTag();
    if (parseLocale(tag).equals(locale)) {
      return tag;
    }
    String parts = String.join("_", locale.getLanguage(), locale.getCountry(), locale.getVariant());
    if (parseLocale(parts).equals(locale)) {
      return parts;
    }
    throw new IllegalArgumentException("expected a well-formed locale, got: " + locale);
  }

  private static Locale toLocale(String text) {
    Locale locale = parseLocale(text);
    var unused = textOf(locale); // what is received can be sent again
    return locale;
  }

  private static Locale parseLocale(String text) {
    if (text.length() > LOCALE_CHARS_MAX) {
      throw new IllegalArgumentException(
          "expected a locale of at most " + LOCALE_CHARS_MAX + " characters, got more");
    }
    String[] parts = text.split("_", 3);
    return parts.length == 3
        ? Locale.of(parts[0], parts[1], parts[2])
        : Locale.forLanguageTag(text);
  }
}
