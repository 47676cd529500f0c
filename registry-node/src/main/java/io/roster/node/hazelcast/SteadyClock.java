package io.roster.node.hazelcast;

import com.hazelcast.internal.util.Clock;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * A time of day without steps. Hazelcast times heartbeats and operations by the time of day, so a
 * step would expire them all. Users name this class in {@code com.hazelcast.clock.impl}.
 *
 * <p>After a step, it runs up to 5 % fast or slow until it has caught up. It must not keep the
 * difference, because the timeout of a lost reply compares the master's time with the member's.
 */
final class SteadyClock extends Clock.ClockImpl {

  private static final long MILLI = 1_000_000;

  private record Reading(long monotonicNanos, long epochNanos) {}

  private final LongSupplier monotonicNanos;
  private final LongSupplier epochMillis;
  private final AtomicReference<Reading> last;

  /** Hazelcast calls this by reflection. */
  SteadyClock() {
    this(System::nanoTime, System::currentTimeMillis);
  }

  SteadyClock(LongSupplier monotonicNanos, LongSupplier epochMillis) {
    this.monotonicNanos = monotonicNanos;
    this.epochMillis = epochMillis;
    this.last =
        new AtomicReference<>(
            new Reading(monotonicNanos.getAsLong(), epochMillis.getAsLong() * MILLI));
  }

  @Override
  protected long currentTimeMillis() {
    var before = last.get();
    long now = monotonicNanos.getAsLong();
    long elapsed = now - before.monotonicNanos();
    if (elapsed >= MILLI) {
      long steady = before.epochNanos() + elapsed;
      long slack = elapsed / 20;
      long next = Math.clamp(epochMillis.getAsLong() * MILLI, steady - slack, steady + slack);
      last.compareAndSet(before, new Reading(now, next));
    }
    return last.get().epochNanos() / MILLI;
  }
}
