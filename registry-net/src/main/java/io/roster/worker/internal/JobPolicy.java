package io.roster.worker.internal;

import java.time.Duration;
import java.util.Optional;

/** Where and how the jobs of a type run. See the methods of {@code JobType}. */
public record JobPolicy(
    int runningMax, Traits.Retries retries, Duration timeout, Optional<String> role) {

  public static final JobPolicy DEFAULT =
      new JobPolicy(
          16,
          new Traits.Retries(25, Duration.ofSeconds(2)),
          Duration.ofMinutes(10),
          Optional.empty());
}
