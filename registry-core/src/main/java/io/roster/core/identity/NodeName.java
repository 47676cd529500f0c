package io.roster.core.identity;

import org.jspecify.annotations.Nullable;

/**
 * The name of a node, unique among the running nodes of a cluster.
 *
 * @param value 1 to 63 letters, digits, '.', '_' or '-', starting with a letter or digit
 */
public record NodeName(String value) implements Comparable<NodeName> {

  private static final int LENGTH_MAX = 63;

  public NodeName {
    if (!isValid(value)) {
      throw new IllegalArgumentException(
          "expected a node name of 1 to 63 letters, digits, '.', '_' or '-' that begins with a"
              + " letter or digit, got: \""
              + value
              + "\"");
    }
  }

  /** Avoids a regular expression because it runs for every incoming reply address. */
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
   * Hand-written for speed: the generated methods of all records share one call site, which the JIT
   * compiler cannot inline.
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
