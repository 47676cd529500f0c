package io.roster.core.identity;

import org.jspecify.annotations.Nullable;

/**
 * The name of a node, unique among the nodes of a cluster that run at one time.
 *
 * <p>Immutable. Ordered by its characters, so that every node sorts names alike.
 *
 * @param value 1 to 63 characters: a letter or digit, then letters, digits, {@code .}, {@code _} or
 *     {@code -}
 */
public record NodeName(String value) implements Comparable<NodeName> {

  private static final int LENGTH_MAX = 63;

  /** Checks the characters. */
  public NodeName {
    if (!isValid(value)) {
      throw new IllegalArgumentException(
          "expected a node name of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
              + " letter or digit, got: \""
              + value
              + "\"");
    }
  }

  /** Not a regular expression: every reply address that arrives has a node name. */
  private static boolean isValid(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      boolean isAlphanumeric =
          (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
      if (!isAlphanumeric && (i == 0 || (c != '.' && c != '_' && c != '-'))) {
        return false;
      }
    }
    return !value.isEmpty() && value.length() <= LENGTH_MAX;
  }

  @Override
  public int compareTo(NodeName other) {
    return value.compareTo(other.value);
  }

  /**
   * Written out because each message needs it: the generated methods of all records share one call
   * site, which the JIT compiler cannot inline.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeName that && value.equals(that.value);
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
