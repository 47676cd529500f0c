package io.roster.node.common.internal.meters;

import java.util.Locale;
import java.util.Optional;

/** How many workers of the cluster have dead letters. The count stops at {@link #WORKERS_MAX}. */
public record DeadLetterCount(int workers) {

  public static final int WORKERS_MAX = 1_000;
  public static final DeadLetterCount NONE = new DeadLetterCount(0);

  public Optional<String> problem() {
    String subject =
        workers == 1
            ? "1 worker has"
            : String.format(
                Locale.ROOT,
                "%,d%s workers have",
                workers,
                workers < WORKERS_MAX ? "" : " or more");
    return Optional.of(subject + " dead letters: retry or discard them with 'roster dead-letters'")
        .filter(_ -> workers > 0);
  }
}
