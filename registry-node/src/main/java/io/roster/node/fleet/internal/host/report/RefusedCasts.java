package io.roster.node.fleet.internal.host.report;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs refused messages that have no caller, in at most one line every ten seconds. */
final class RefusedCasts {

  private static final Logger LOG = LoggerFactory.getLogger(RefusedCasts.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

  private long loggedNanos = System.nanoTime() - INTERVAL_NANOS;
  private long count;

  synchronized void report(ProcessName worker, String reason) {
    count++;
    if (System.nanoTime() - loggedNanos >= INTERVAL_NANOS) {
      loggedNanos = System.nanoTime();
      LOG.warn("worker {}: dropped a message ({} on this node so far): {}", worker, count, reason);
    }
  }
}
