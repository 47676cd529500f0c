package io.roster.core.identity;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A local or global process name: 1 to 255 bytes of UTF-8 without control characters. */
public record ProcessName(String value) implements Comparable<ProcessName> {

  public static final int BYTES_MAX = 255;

  public ProcessName {
    if (!isPlain(value)) {
      check(value);
    }
  }

  private static void check(String value) {
    int bytes = value.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected a name of 1 to " + BYTES_MAX + " bytes of UTF-8, got " + bytes + " bytes");
    }
    if (value.codePoints().anyMatch(ProcessName::isForbidden)) {
      throw new IllegalArgumentException(
          "expected a name without control characters or lone surrogates, got: \""
              + escape(value)
              + "\"");
    }
  }

  /** The fast path for printable ASCII. */
  private static boolean isPlain(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c < ' ' || c > '~') {
        return false;
      }
    }
    return !value.isEmpty() && value.length() <= BYTES_MAX;
  }

  private static boolean isForbidden(int codePoint) {
    return Character.isISOControl(codePoint)
        || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE);
  }

  private static String escape(String value) {
    return value
        .codePoints()
        .mapToObj(c -> isForbidden(c) ? "\\u%04x".formatted(c) : Character.toString(c))
        .collect(Collectors.joining());
  }

  @Override
  public int compareTo(ProcessName other) {
    return value.compareTo(other.value);
  }

  /** See {@link NodeName#equals}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ProcessName that && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
