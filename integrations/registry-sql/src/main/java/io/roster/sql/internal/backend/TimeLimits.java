package io.roster.sql.internal.backend;

import io.roster.sql.internal.backend.Backend.Access;
import java.time.Duration;

/** The time limits that follow from the option {@code roster.store-timeout}. */
public record TimeLimits(Duration timeout) {

  /** The default is longer than the functions' lock timeout, whose error says more. */
  public Duration reply(Access access) {
    return access == Access.HEARTBEAT ? timeout.dividedBy(2) : timeout;
  }

  /** The wait for a connection of a pool. */
  public Duration borrow(Access access) {
    return reply(access).multipliedBy(2).dividedBy(3);
  }

  /** The default is below the second after which the kernel repeats a lost SYN. */
  public Duration connect() {
    return timeout.multipliedBy(2).dividedBy(15);
  }

  /** The limit of a step of the node's start, where a failure is final. */
  public Duration atStart(int secondsMin) {
    return Duration.ofSeconds(Math.max(secondsMin, timeout.toSeconds()));
  }
}
