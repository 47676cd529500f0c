package io.roster.node.fleet.internal.host;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the fleet's part. */
public final class Waits {
  private Waits() {}

  /** Returns {@code fallback} after the timeout or an interrupt. */
  public static <T> T await(CompletableFuture<T> result, Duration timeout, T fallback) {
    try {
      return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return fallback;
    } catch (TimeoutException e) {
      return fallback;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }
}
