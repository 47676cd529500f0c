package io.roster.node.common.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.regex.Pattern;

/**
 * The commit that a node was built from. It tells releases apart, which share one Maven version.
 *
 * @param hash its first eight digits, or empty if it is unknown
 * @param date such as 2026-12-31, or empty
 */
public record SourceCommit(String hash, String date) {

  private static final Pattern LINE =
      Pattern.compile("([0-9a-f]{8})[0-9a-f]* (\\d{4}-\\d\\d-\\d\\d)");

  public static final SourceCommit UNKNOWN = new SourceCommit("", "");

  /** That of these classes. */
  public static final SourceCommit OWN = read();

  private static SourceCommit read() {
    try (var file = SourceCommit.class.getResourceAsStream("commit.txt")) {
      return file == null ? UNKNOWN : parse(new String(file.readAllBytes(), US_ASCII));
    } catch (IOException _) {
      return UNKNOWN;
    }
  }

  /**
   * Reads a {@link #line}, or the output of {@code .mvn/commit.sh}. Other text gives {@link
   * #UNKNOWN}.
   */
  public static SourceCommit parse(String line) {
    var parts = LINE.matcher(line.strip());
    return parts.matches() ? new SourceCommit(parts.group(1), parts.group(2)) : UNKNOWN;
  }

  public String line() {
    return hash + " " + date;
  }

  public String describe() {
    return hash.isEmpty() ? "commit unknown" : "commit " + hash + " of " + date;
  }
}
