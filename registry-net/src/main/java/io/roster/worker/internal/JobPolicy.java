package io.roster.worker.internal;

import java.time.Duration;
import java.util.Optional;

/** Where and how the jobs of a type run. See the methods of {@code JobType}. */
public record JobPolicy(
    int runningMax,
    Traits.Retries retries,
    Duration timeout,
    Optional<String> role,
    boolean abandonsAtTimeout,
    boolean cancelsOnDelete) {

  public static final JobPolicy DEFAULT =
      new JobPolicy(
          16,
          new Traits.Retries(25, Duration.ofSeconds(2)),
          Duration.ofMinutes(10),
          Optional.empty(),
          false,
          true);

  public JobPolicy withRunningMax(int max) {
    return new JobPolicy(max, retries, timeout, role, abandonsAtTimeout, cancelsOnDelete);
  }

  public JobPolicy withRetries(Traits.Retries next) {
    return new JobPolicy(runningMax, next, timeout, role, abandonsAtTimeout, cancelsOnDelete);
  }

  public JobPolicy withTimeout(Duration next) {
    return new JobPolicy(runningMax, retries, next, role, abandonsAtTimeout, cancelsOnDelete);
  }

  public JobPolicy withRole(String name) {
    return new JobPolicy(
        runningMax, retries, timeout, Optional.of(name), abandonsAtTimeout, cancelsOnDelete);
  }

  public JobPolicy withAbandonAtTimeout() {
    return new JobPolicy(runningMax, retries, timeout, role, true, cancelsOnDelete);
  }

  public JobPolicy withCancelOnDelete(boolean cancels) {
    return new JobPolicy(runningMax, retries, timeout, role, abandonsAtTimeout, cancels);
  }
}
