package io.roster.node.fleet.internal.host.report;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Doubling;
import java.time.Duration;
import java.util.Optional;

/** How long workers wait after failures: at first not, and then twice as long. Thread-safe. */
final class RestartDelays {

  private static final int WORKERS_MAX = 10_000;
  private static final long FIRST_NANOS = Duration.ofMillis(200).toNanos();
  private static final long NANOS_MAX = Duration.ofSeconds(30).toNanos();

  /** Delays by 1.6 s, in which a declarer that gets the failure removes the worker. */
  private static final int FAILURES_OF_FIRST_START = 5;

  private record Delay(int failures, long sinceNanos, String reason) {
    long nanos() {
      return failures == 1 ? 0 : Doubling.delay(FIRST_NANOS, NANOS_MAX, failures - 2);
    }
  }

  private final Cache<ProcessName, Delay> delays =
      CacheBuilder.newBuilder().maximumSize(WORKERS_MAX).build();

  /** Counts a failure. Returns whether the worker has to wait. */
  boolean add(ProcessName worker, String reason, long nowNanos) {
    return add(worker, reason, nowNanos, 1);
  }

  /** Counts a failure of a declared worker that has never run. */
  void addFirstStart(ProcessName worker, String reason, long nowNanos) {
    var _ = add(worker, reason, nowNanos, FAILURES_OF_FIRST_START);
  }

  private boolean add(ProcessName worker, String reason, long nowNanos, int first) {
    Delay last = delays.getIfPresent(worker);
    boolean isRecent = last != null && nowNanos - last.sinceNanos < last.nanos() + NANOS_MAX;
    int failures = last != null && isRecent ? last.failures + 1 : first;
    delays.put(worker, new Delay(failures, nowNanos, reason));
    return isRecent;
  }

  /** The reason of the last failure, while the worker has to wait. */
  Optional<String> reason(ProcessName worker, long nowNanos) {
    return Optional.ofNullable(delays.getIfPresent(worker))
        .filter(delay -> nowNanos - delay.sinceNanos < delay.nanos())
        .map(Delay::reason);
  }

  void forget(ProcessName worker) {
    delays.invalidate(worker);
  }
}
