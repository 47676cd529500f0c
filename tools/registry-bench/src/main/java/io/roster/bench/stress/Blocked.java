package io.roster.bench.stress;

import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import java.util.concurrent.CountDownLatch;

/** Measures whether blocked handlers delay other processes. */
final class Blocked {

  private static final int HANDLERS = 10_000;

  private Blocked() {}

  static double others(Effort effort) throws Exception {
    int handlers = effort.count(HANDLERS);
    try (var system = Harness.system()) {
      var server = Harness.server(system);
      return Delays.p99(() -> Delays.callNanos(server), () -> blocking(system, handlers), effort);
    }
  }

  /** Returns when all handlers are blocked. */
  private static Delays.BackgroundLoad blocking(ProcessSystem system, int handlers)
      throws InterruptedException {
    var gate = new Gate(new CountDownLatch(handlers));
    for (int i = 0; i < handlers; i++) {
      var _ = system.start(new Waiter()).cast(gate);
    }
    gate.waiting.await();
    return gate;
  }

  /** Blocks on a monitor, as legacy code does. This must not pin a carrier. */
  private static final class Gate implements Delays.BackgroundLoad {

    private final CountDownLatch waiting;
    private boolean open;

    private Gate(CountDownLatch waiting) {
      this.waiting = waiting;
    }

    private synchronized void pass() throws InterruptedException {
      waiting.countDown();
      while (!open) {
        wait();
      }
    }

    @Override
    public synchronized boolean isRunning() {
      return !open;
    }

    @Override
    public synchronized void close() {
      open = true;
      notifyAll();
    }
  }

  private static final class Waiter implements GenServer<Boolean, Gate> {

    @Override
    public Init<Boolean> init(ProcessContext self) {
      return Init.ok(true);
    }

    @Override
    public Next<Boolean> handle(Gate gate, Boolean state) throws InterruptedException {
      gate.pass();
      return Next.proceed(state);
    }
  }
}
