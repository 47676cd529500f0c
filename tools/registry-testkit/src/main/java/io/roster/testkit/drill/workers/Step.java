package io.roster.testkit.drill.workers;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A change to the cluster. Replies are attributed to it until the next step. */
public record Step(Kind kind, long atNanos) {

  /** The kinds of change, with the longest allowed reply time in milliseconds. */
  public enum Kind {
    WARM_UP("warm-up"),
    KILL("kill", 1_500),
    PAUSE("pause", 3_000),
    RESUME("end of the pause", 3_000),
    JOIN("join", 1_000),
    LEAVE("leave", 1_000),
    ROLLING("rolling restart", 1_000),
    SPLIT("split", 3_000),
    HEAL("end of the split", 3_000),
    LINK("broken link", 5_000),
    LINK_HEAL("end of the broken link", 5_000),
    KILL_ALL("kill of all nodes"),
    STORE_KILL("kill of the database"),
    STORE_FAILOVER("failover of the database"),
    STORE_CUT("database cut", 5_000),
    STORE_HEAL("end of the database cut", 3_000),
    FILL("full store");

    private final String text;
    private final long allowedNanos;

    Kind(String text) {
      this(text, Long.MAX_VALUE);
    }

    Kind(String text, long allowedMillis) {
      this.text = text;
      this.allowedNanos = TimeUnit.MILLISECONDS.toNanos(allowedMillis);
    }

    Optional<Duration> replyLimit() {
      return Optional.of(allowedNanos).filter(it -> it != Long.MAX_VALUE).map(Duration::ofNanos);
    }

    long allowedNanos() {
      return allowedNanos;
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
