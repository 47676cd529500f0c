package io.roster.node.fleet.internal;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Delays the retry of a failed start, crash or move. The first retry is immediate, then the delay
 * doubles. Not thread-safe.
 */
public final class RestartDelays {

  private static final long FIRST_NANOS = Duration.ofMillis(200).toNanos();

  /** The count resets after this time without a failure. */
  private static final long RESET_NANOS = Duration.ofSeconds(30).toNanos();

  private final long maxNanos;
  private final Map<ProcessName, Failures> failures = new HashMap<>();

  private record Failures(int count, long lastNanos) {}

  public RestartDelays(Duration max) {
    this.maxNanos = max.toNanos();
  }

  /** Records a failure and returns the delay. */
  public Duration failed(ProcessName name, long nowNanos) {
    Failures before = failures.get(name);
    int count =
        before == null || nowNanos - before.lastNanos() > delayNanos(before) + RESET_NANOS
            ? 1
            : before.count() + 1;
    var present = new Failures(count, nowNanos);
    failures.put(name, present);
    return Duration.ofNanos(delayNanos(present));
  }

  public void succeeded(ProcessName name) {
    failures.remove(name);
  }

  public boolean isDue(ProcessName name, long nowNanos) {
    Failures known = failures.get(name);
    return known == null || nowNanos - known.lastNanos() >= delayNanos(known);
  }

  private long delayNanos(Failures known) {
    return known.count() == 1
        ? 0
        : Math.min(maxNanos, FIRST_NANOS << Math.min(known.count() - 2, 20));
  }
}
