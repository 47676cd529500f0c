package io.roster.sql.internal.postgres;

import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import org.slf4j.Logger;

/** Logs why a database fails, unless it had that reason within the last minute. Thread-safe. */
public final class ReasonLog {

  private static final Logger LOG = Loggers.of(ReasonLog.class);

  private final String location;
  private final LogLimit recent = LogLimit.everySeconds(60);

  public ReasonLog(String location) {
    this.location = location;
  }

  void add(String reason) {
    // A pool's message has times and counts.
    if (recent.startsSeries(reason.replaceAll("\\d+", ""))) {
      LOG.warn("store {}: {}", location, reason);
    }
  }
}
