package io.roster.node.leases.internal.protocol;

import io.roster.core.machine.Machine;
import io.roster.node.common.internal.ProtocolLimits;
import java.util.Comparator;
import java.util.TreeSet;

/** The time, the timers and the limits of a {@link ClientLeases} machine. */
final class LeaseAgenda {
  final ProtocolLimits limits;
  private final TreeSet<Timer> timers =
      new TreeSet<>(
          Comparator.<Timer>comparingLong(it -> it.atNanos).thenComparingLong(it -> it.number));
  private long nowNanos;
  private long count;

  final class Timer {
    private final long atNanos;
    private final long number = ++count;
    private final Runnable task;

    private Timer(long atNanos, Runnable task) {
      this.atNanos = atNanos;
      this.task = task;
    }

    void cancel() {
      timers.remove(this);
    }
  }

  LeaseAgenda(long nowNanos, ProtocolLimits limits) {
    this.limits = limits;
    this.nowNanos = nowNanos;
  }

  long now() {
    return nowNanos;
  }

  Timer after(long nanos, Runnable task) {
    var timer = new Timer(nowNanos + nanos, task);
    timers.add(timer);
    return timer;
  }

  /** Sets the time, and runs the timers that are due. */
  void advance(long toNanos) {
    nowNanos = toNanos;
    while (nextNanos() <= nowNanos) {
      timers.removeFirst().task.run();
    }
  }

  long nextNanos() {
    return timers.isEmpty() ? Machine.NEVER : timers.first().atNanos;
  }
}
