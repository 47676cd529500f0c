package io.roster.net.internal;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Blocking waits for futures that never fail, and for conditions. */
public final class Waits {
  private Waits() {}

  /** Returns {@code fallback} after an interrupt. */
  public static <T> T await(CompletableFuture<T> result, T fallback) {
    try {
      return result.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return fallback;
    } catch (ExecutionException e) {
      throw new IllegalStateException("invariant: every request has a result", e);
    }
  }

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

  /** Waits for a step of a shutdown, which an interrupt must not cut short. */
  public static void awaitUninterruptibly(CompletableFuture<?> step, Duration timeout) {
    var done = new CountDownLatch(1);
    var unused = step.thenRun(done::countDown);
    var unusedResult = Uninterruptibles.awaitUninterruptibly(done, timeout);
  }

  /** Returns whether {@code goal} held before the timeout. For waits too rare to need a signal. */
  public static boolean poll(BooleanSupplier goal, Duration gap, Duration timeout)
      throws InterruptedException {
    return poll(goal, () -> false, gap, timeout);
  }

  /** Also returns false as soon as {@code isHopeless}. */
  public static boolean poll(
      BooleanSupplier goal, BooleanSupplier isHopeless, Duration gap, Duration timeout)
      throws InterruptedException {
    var spent = Stopwatch.createStarted();
    while (!goal.getAsBoolean()) {
      if (isHopeless.getAsBoolean() || spent.elapsed().compareTo(timeout) >= 0) {
        return false;
      }
      Thread.sleep(gap);
    }
    return true;
  }

  /** Waits until {@code goal} holds or the time is over. An interrupt stays set. */
  public static boolean pollUninterruptibly(BooleanSupplier goal, Duration gap, Duration timeout) {
    var spent = Stopwatch.createStarted();
    while (!goal.getAsBoolean()) {
      if (spent.elapsed().compareTo(timeout) >= 0) {
        return false;
      }
      Uninterruptibles.sleepUninterruptibly(gap);
    }
    return true;
  }
}
