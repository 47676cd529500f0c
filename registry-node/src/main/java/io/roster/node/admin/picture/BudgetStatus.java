package io.roster.node.admin.picture;

import java.util.List;
import java.util.Locale;

/**
 * A node's budget of bytes. The components are JSON keys, and part of an {@link AdminFrame}.
 *
 * @param refused in the last minute, including the {@code dropped}, whose senders were not told
 */
record BudgetStatus(
    long limitBytes, long usedBytes, long refused, long dropped, List<Waiting> largest) {
  /** One backlog, with all its refusals. */
  record Waiting(String kind, String name, long bytes, long refused) {}

  String describe() {
    var text = new StringBuilder();
    if (refused > 0) {
      text.append(
          String.format(
              Locale.ROOT,
              "messages refused in the last minute: %,d, of which dropped: %,d; ",
              refused,
              dropped));
    }
    text.append(megabytes(usedBytes))
        .append(" of ")
        .append(megabytes(limitBytes))
        .append(" in use");
    largest.forEach(
        it -> text.append("; %s %s: %s".formatted(it.kind, it.name, megabytes(it.bytes))));
    return text.toString();
  }

  private static String megabytes(long bytes) {
    return String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6);
  }
}
