package io.roster.net.internal;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Lets threads wait for a condition on state that no lock guards. Thread-safe. */
public final class StateChanges {

  private final AtomicReference<CountDownLatch> next = new AtomicReference<>(new CountDownLatch(1));

  /** Call it after each change that can make a condition true. */
  public void signal() {
    next.getAndSet(new CountDownLatch(1)).countDown();
  }

  /** Returns whether {@code goal} held before the timeout, and before {@code isHopeless} did. */
  public boolean await(BooleanSupplier goal, BooleanSupplier isHopeless, Duration timeout)
      throws InterruptedException {
    var spent = Stopwatch.createStarted();
    while (true) {
      CountDownLatch change = next.get(); // first, or a change after the check would be missed
      if (goal.getAsBoolean()) {
        return true;
      }
      Duration elapsed = spent.elapsed();
      if (isHopeless.getAsBoolean() || elapsed.compareTo(timeout) >= 0) {
        return false;
      }
      long nanos = TimeUnit.NANOSECONDS.convert(timeout.minus(elapsed));
      var unused = change.await(nanos, TimeUnit.NANOSECONDS);
    }
  }
}
