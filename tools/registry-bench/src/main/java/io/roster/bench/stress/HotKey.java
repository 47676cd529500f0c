package io.roster.bench.stress;

import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.registry.DuplicateRegistry;
import io.roster.core.signal.ExitReason;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * One registry key with many processes, and 10,000 joins and leaves per second in batches. Half of
 * the leaving processes unregister before they exit.
 */
final class HotKey {

  /** The interval between batches. */
  static final int BATCH_MILLIS = 100;

  private static final String KEY = "hot";
  private static final int HOLDERS = 150_000;
  private static final int HOLDERS_MIN = 2_000;
  private static final int BATCH = 1_000;
  private static final int BATCHES = 50;
  private static final int LAST = 10;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long POLL_NANOS = 10_000;

  private final ProcessSystem system;
  private final DuplicateRegistry<String, Integer> registry;
  private final ArrayDeque<Pid> holders = new ArrayDeque<>();

  private HotKey(ProcessSystem system) {
    this.system = system;
    this.registry = new DuplicateRegistry<>(system);
  }

  /**
   * Milliseconds from a batch's scheduled start until it is visible: the median of the last ten. It
   * exceeds the interval if a backlog grows.
   */
  static double batch(Effort effort) {
    int count = effort.count(HOLDERS, HOLDERS_MIN);
    try (var system = Harness.system()) {
      var key = new HotKey(system);
      for (int i = 0; i < count; i++) {
        key.join();
      }
      int batches = effort.count(BATCHES, LAST);
      var late = new long[batches];
      long due = System.nanoTime();
      for (int i = 0; i < batches; i++) {
        key.runBatch();
        late[i] = System.nanoTime() - due;
        due += BATCH_MILLIS * NANOS_PER_MILLI;
        LockSupport.parkNanos(due - System.nanoTime());
      }
      Arrays.sort(late, batches - LAST, batches);
      return late[batches - LAST / 2 - 1] / (double) NANOS_PER_MILLI;
    }
  }

  private void runBatch() {
    int before = holders.size();
    for (int i = 0; i < BATCH; i++) {
      join();
      leave(i % 2 == 0);
    }
    while (registry.count(KEY) != before) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void join() {
    Pid pid = Harness.idle(system);
    if (!registry.register(KEY, pid, holders.size())) {
      throw new IllegalStateException("cannot register " + pid);
    }
    holders.add(pid);
  }

  private void leave(boolean unregister) {
    Pid oldest = holders.remove();
    if (unregister && !registry.unregister(KEY, oldest)) {
      throw new IllegalStateException("cannot unregister " + oldest);
    }
    system.exit(oldest, ExitReason.shutdown());
  }
}
