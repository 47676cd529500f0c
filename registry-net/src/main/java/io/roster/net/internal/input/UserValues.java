package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.roster.core.internal.log.Loggers;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses texts, booleans, lists and paths from any source of options. Other input causes an {@link
 * IllegalArgumentException} that quotes it, so secrets go through {@link Secrets} instead.
 */
public final class UserValues {

  /** White space, and the invisible characters that come with copied text. */
  private static final CharMatcher BLANK =
      CharMatcher.whitespace().or(CharMatcher.anyOf("\uFEFF\u200B"));

  private static final CharMatcher AROUND_ITEM = BLANK.or(CharMatcher.anyOf("\"'‘’“”"));
  private static final Pattern QUOTED = Pattern.compile("(?s)\".*\"|'.*'|‘.*’|“.*”");
  private static final Pattern IPV6 = Pattern.compile("\\[\\p{XDigit}*(:\\p{XDigit}*){2,}]");

  private UserValues() {}

  /** The text without the blanks and quotes around it. */
  public static String text(String value) {
    checkArgument(
        value.indexOf('\uFFFD') < 0,
        "expected UTF-8, got: another encoding, such as Latin-1, in \"%s\"; save files as UTF-8, and"
            + " use a UTF-8 locale (LC_ALL=C.UTF-8) for flags and variables",
        value);
    return Placeholders.refuseIn(unquoted(value));
  }

  /** Like {@link #text}, but never fails. */
  public static String unquoted(String value) {
    String text = BLANK.trimFrom(value);
    return QUOTED.matcher(text).matches()
        ? BLANK.trimFrom(text.substring(1, text.length() - 1))
        : text;
  }

  /** Removes leading byte order marks. {@code $(cat FILE)} copies a mark into a variable. */
  public static String withoutMark(String text) {
    return CharMatcher.is('\uFEFF').trimLeadingFrom(text);
  }

  public static boolean isTrue(String value) {
    return switch (text(value).toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw refusal("true or false", value);
    };
  }

  /**
   * The items without their quotes and without empty ones. Brackets around the whole list are
   * dropped: they remain when a text such as {@code [a, b]} is split at its commas.
   */
  public static List<String> items(List<String> parts) {
    String joined = AROUND_ITEM.trimFrom(String.join("\0", parts));
    if (joined.startsWith("[") && joined.endsWith("]") && !IPV6.matcher(joined).matches()) {
      joined = joined.substring(1, joined.length() - 1);
    }
    return Splitter.on('\0')
        .trimResults(AROUND_ITEM)
        .omitEmptyStrings()
        .splitToStream(joined)
        .map(UserValues::text)
        .toList();
  }

  /** The items of a list whose items have no spaces, commas or semicolons, such as addresses. */
  public static List<String> words(String list) {
    return items(Splitter.on(BLANK.or(CharMatcher.anyOf(",;"))).splitToList(list));
  }

  /**
   * A path, in which a leading {@code ~} is the home directory. A file that has exactly the given
   * name takes precedence, because it may hold a node's data.
   */
  public static Path path(String value) {
    String text = text(value);
    String meant = text.matches("(?s)~([/\\\\].*)?") ? home() + text.substring(1) : text;
    try {
      Path exact = Path.of(value);
      if (Files.exists(exact)) {
        if (!meant.equals(value)) {
          Loggers.of(UserValues.class)
              .warn("using the existing \"{}\" instead of {}", exact.toAbsolutePath(), meant);
        }
        return exact;
      }
      if (meant.matches("(?s)(~\\w+/|\\$\\{?\\w|%\\w+%).*")) {
        throw refusal(
            "a path without a variable or ~USER, which only a shell expands (~ is the home directory)",
            value);
      }
      return Path.of(meant);
    } catch (InvalidPathException e) {
      throw refusal(
          "a valid path in the encoding "
              + System.getProperty("native.encoding")
              + " of the locale",
          value);
    }
  }

  /** The JVM takes {@code user.home} from the list of users, but a shell uses the variable. */
  private static String home() {
    String variable = System.getenv().getOrDefault("HOME", "");
    return variable.isEmpty() ? System.getProperty("user.home") : variable;
  }

  static IllegalArgumentException refusal(String expected, String value) {
    return new IllegalArgumentException("expected " + expected + ", got: \"" + value + "\"");
  }
}
