package io.roster.sql.internal;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a database fails, unless it had that reason within the last minute. Thread-safe. */
final class ReasonLog {

  private static final Logger LOG = LoggerFactory.getLogger(ReasonLog.class);

  private final String location;
  private final Cache<String, Boolean> recent =
      CacheBuilder.newBuilder().maximumSize(100).expireAfterWrite(Duration.ofMinutes(1)).build();

  ReasonLog(String location) {
    this.location = location;
  }

  void add(String reason) {
    // A pool's message has times and counts.
    if (recent.asMap().put(reason.replaceAll("\\d+", ""), true) == null) {
      LOG.warn("store {}: {}", location, reason);
    }
  }
}
