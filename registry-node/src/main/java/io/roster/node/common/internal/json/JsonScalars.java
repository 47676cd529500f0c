package io.roster.node.common.internal.json;

import com.google.common.primitives.Primitives;
import com.google.gson.JsonPrimitive;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.IllformedLocaleException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Reads numbers, booleans and texts. A value that does not fit its type is refused, never cut. */
final class JsonScalars {

  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private JsonScalars() {}

  /** Empty if {@code type} is not one of these scalars. */
  static Optional<Object> read(Class<?> type, JsonField field) {
    return Optional.ofNullable(
        switch (Primitives.wrap(type).getName()) {
          case "java.lang.Byte" -> (byte) whole(field, Byte.MIN_VALUE, Byte.MAX_VALUE);
          case "java.lang.Short" -> (short) whole(field, Short.MIN_VALUE, Short.MAX_VALUE);
          case "java.lang.Integer" -> (int) whole(field, Integer.MIN_VALUE, Integer.MAX_VALUE);
          case "java.lang.Long" -> whole(field, Long.MIN_VALUE, Long.MAX_VALUE);
          case "java.math.BigInteger" -> whole(field, "a whole number");
          case "java.math.BigDecimal" -> decimal(field, "a number");
          case "java.lang.Float" -> fraction(field, "float", Float::valueOf);
          case "java.lang.Double" -> fraction(field, "double", Double::valueOf);
          case "java.lang.Boolean" -> Boolean.valueOf(oneOf(field, List.of("true", "false")));
          case "java.lang.Character" -> character(field);
          case "java.lang.String" -> field.text("a string");
          case "java.util.UUID" -> uuid(field);
          case "java.util.Locale" -> locale(field);
          default -> null;
        });
  }

  static long whole(JsonField field, long min, long max) {
    return whole(field, BigInteger.valueOf(min), BigInteger.valueOf(max)).longValueExact();
  }

  static BigInteger whole(JsonField field, BigInteger min, BigInteger max) {
    String what = "a whole number from " + min + " to " + max;
    BigInteger number = whole(field, what);
    if (number.compareTo(min) < 0 || number.compareTo(max) > 0) {
      throw field.expected(what);
    }
    return number;
  }

  /** The number 1.000 is one, but the text "1.000" may mean a thousand. */
  private static BigInteger whole(JsonField field, String what) {
    BigDecimal number = decimal(field, what);
    if (field.json().getAsJsonPrimitive().isString()
        && field.text(what).matches("[-+]?\\d{1,3}\\.\\d{3}")) {
      throw field.expected(what + " without a separator");
    }
    try {
      return number.toBigIntegerExact();
    } catch (ArithmeticException _) {
      throw field.expected(what);
    }
  }

  /** Gson limits the digits and the exponent to 10,000. */
  private static BigDecimal decimal(JsonField field, String what) {
    try {
      return new JsonPrimitive(field.text(what).strip()).getAsBigDecimal();
    } catch (NumberFormatException _) {
      throw field.expected(what);
    }
  }

  private static Number fraction(JsonField field, String type, Function<String, Number> parse) {
    String text = field.text("a number").strip();
    if (NOT_FINITE.contains(text)) {
      return parse.apply(text);
    }
    BigDecimal exact = decimal(field, "a number");
    boolean isZero = exact.signum() == 0;
    Number number = parse.apply(isZero && text.startsWith("-") ? "-0" : exact.toString());
    if (Double.isInfinite(number.doubleValue()) || (number.doubleValue() == 0 && !isZero)) {
      throw field.expected("a number in the range of a " + type);
    }
    return number;
  }

  /** A number without a declared type is a double, unless that would change a whole number. */
  static Number anyNumber(JsonField field) {
    Number rounded = fraction(field, "double", Double::valueOf);
    BigDecimal exact = decimal(field, "a number");
    if (exact.scale() != 0 || new BigDecimal(rounded.doubleValue()).compareTo(exact) == 0) {
      return rounded;
    }
    BigInteger whole = exact.toBigInteger();
    return whole.bitLength() < Long.SIZE ? Long.valueOf(whole.longValueExact()) : whole;
  }

  /** Returns the choice that the field names. Case matters only if several choices match. */
  static String oneOf(JsonField field, Collection<String> choices) {
    String what = "one of " + JsonField.cut(choices.toString());
    String text = field.text(what).strip();
    if (choices.contains(text)) {
      return text;
    }
    List<String> similar = choices.stream().filter(text::equalsIgnoreCase).toList();
    if (similar.size() != 1) {
      throw field.expected(what);
    }
    return similar.getFirst();
  }

  private static char character(JsonField field) {
    String text = field.text("one character");
    if (text.length() != 1) {
      throw field.expected("one character");
    }
    return text.charAt(0);
  }

  /** {@link UUID#fromString} also accepts a UUID that has lost some digits. */
  private static UUID uuid(JsonField field) {
    String what = "a UUID of 8-4-4-4-12 hexadecimal digits";
    String text = field.text(what).strip();
    if (!text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
      throw field.expected(what);
    }
    return UUID.fromString(text);
  }

  /** A language tag, or the form of {@link Locale#toString}. */
  private static Locale locale(JsonField field) {
    String what = "a locale such as de-CH";
    String text = field.text(what).strip();
    String[] parts = text.split("_", 3);
    if (parts.length == 3) {
      return Locale.of(parts[0], parts[1], parts[2]);
    }
    try {
      return text.isEmpty()
          ? Locale.ROOT
          : new Locale.Builder().setLanguageTag(text.replace('_', '-')).build();
    } catch (IllformedLocaleException _) {
      throw field.expected(what);
    }
  }
}
