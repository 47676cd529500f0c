package io.roster.node.admin.internal;

import io.roster.node.admin.AdminRoutes.Request;
import java.time.Duration;

/** Reads how long a route may wait for a process or another node. */
public final class CallTimeout {
  private static final long MS_DEFAULT = 5_000;
  private static final long MS_MAX = 60_000;

  private CallTimeout() {}

  public static Duration of(Request request) {
    long timeoutMs = request.number("timeout", MS_DEFAULT);
    if (timeoutMs < 1 || timeoutMs > MS_MAX) {
      throw new IllegalArgumentException(
          "expected a timeout from 1 to " + MS_MAX + " ms, got: " + timeoutMs);
    }
    return Duration.ofMillis(timeoutMs);
  }
}
