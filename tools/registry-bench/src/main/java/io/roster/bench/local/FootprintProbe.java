package io.roster.bench.local;

import io.roster.bench.Harness;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import io.roster.core.process.ProcessSystem;
import java.util.concurrent.CountDownLatch;

/**
 * Measures the memory and start time of idle processes. Runs in a separate JVM for a clean heap.
 */
final class FootprintProbe {

  private static final int ROUNDS = 3;

  private static final int WARM_UP_DIVISOR = 5;

  /** Interpreted stack frames are several times larger, and a waiting process retains them. */
  private static final int WARM_UPS = 10;

  private FootprintProbe() {}

  /** Starts processes and returns when all are idle. */
  private interface Filling {
    void fill(ProcessSystem system, int count) throws InterruptedException;
  }

  /** Arguments: the workload's key and the number of processes. */
  public static void main(String[] arguments) throws Exception {
    String what = arguments[0];
    int count = Integer.parseInt(arguments[1]);
    ResultLines.print(
        what,
        Rounds.of(
            switch (what) {
              case "server_bytes" -> bytes(FootprintProbe::servers, count);
              case "process_bytes" -> bytes(FootprintProbe::processes, count);
              case "million_servers" -> seconds(count);
              default -> throw new IllegalArgumentException("expected a figure, got: " + what);
            }));
    System.exit(0);
  }

  /** Heap per process, including its entry in the process table. */
  private static double bytes(Filling filling, int count) throws Exception {
    // Excludes one-time costs such as class loading.
    for (int i = 0; i < WARM_UPS; i++) {
      try (var system = Harness.system()) {
        filling.fill(system, Math.max(1, count / WARM_UP_DIVISOR));
      }
    }
    try (var system = Harness.system()) {
      long before = Harness.liveHeapBytes();
      filling.fill(system, count);
      awaitProcesses(system, count);
      long after = Harness.liveHeapBytes();
      return (after - before) / (double) count;
    }
  }

  /** The process that started the others may still be exiting. */
  private static void awaitProcesses(ProcessSystem system, int count) {
    long deadline = System.nanoTime() + Harness.TIMEOUT.toNanos();
    while (system.stats().processes() != count) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "expected " + count + " processes, got: " + system.stats().processes());
      }
      Thread.onSpinWait();
    }
  }

  private static double seconds(int count) throws Exception {
    try (var system = Harness.system()) {
      servers(system, Math.max(1, count / WARM_UP_DIVISOR));
    }
    var seconds = new double[ROUNDS];
    for (int i = 0; i < ROUNDS; i++) {
      try (var system = Harness.system()) {
        long started = System.nanoTime();
        servers(system, count);
        seconds[i] = Harness.secondsSince(started);
      }
      Harness.liveHeapBytes(); // the next round begins on a clean heap
    }
    return Rounds.of(seconds).median();
  }

  /** One process starts all servers sequentially. */
  private static void servers(ProcessSystem system, int count) throws InterruptedException {
    Harness.run(
        system,
        _ -> {
          for (int i = 0; i < count; i++) {
            var _ = Harness.server(system);
          }
        });
  }

  private static void processes(ProcessSystem system, int count) throws InterruptedException {
    var begun = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      var _ =
          system.spawn(
              self -> {
                begun.countDown();
                var _ = self.receive();
              });
    }
    begun.await();
  }
}
