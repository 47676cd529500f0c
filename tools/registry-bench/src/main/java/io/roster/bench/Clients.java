package io.roster.bench;

import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult.Delivered;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.HdrHistogram.Histogram;

/** Generates load from processes. Every method blocks until they are done. */
public final class Clients {

  private static final long FULL_WAIT_NANOS = 10_000;

  private Clients() {}

  /** Starts one process per list element, which makes {@code calls} sequential calls. */
  public static void call(
      ProcessSystem system, List<ServerRef<BenchServer.Message>> servers, int calls)
      throws InterruptedException {
    together(
        system,
        servers,
        server -> {
          for (int i = 0; i < calls; i++) {
            var _ = server.call(BenchServer.Get::new, Harness.TIMEOUT).orElseThrow();
          }
        });
  }

  /** The latencies of {@code count} sequential calls, in nanoseconds. */
  public static Histogram times(ProcessSystem system, int count, IntConsumer call)
      throws InterruptedException {
    var times = new Histogram(3);
    Harness.run(
        system,
        _ -> {
          for (int i = 0; i < count; i++) {
            long started = System.nanoTime();
            call.accept(i);
            times.recordValue(System.nanoTime() - started);
          }
        });
    return times;
  }

  /**
   * Starts one process per list element, which casts and then waits until the casts are handled.
   */
  public static void cast(
      ProcessSystem system, List<ServerRef<BenchServer.Message>> servers, int casts)
      throws InterruptedException {
    cast(system, servers, casts, new BenchServer.Add(1));
  }

  public static void cast(
      ProcessSystem system,
      List<ServerRef<BenchServer.Message>> servers,
      int casts,
      BenchServer.Message message)
      throws InterruptedException {
    together(
        system,
        servers,
        server -> {
          for (int i = 0; i < casts; i++) {
            // Wait while the buffer is full, as a BEAM sender would.
            while (!(server.cast(message) instanceof Delivered)) {
              LockSupport.parkNanos(FULL_WAIT_NANOS);
            }
          }
          awaitHandled(server);
        });
  }

  /** Retries, because other senders may keep the mailbox full. */
  private static void awaitHandled(ServerRef<BenchServer.Message> server) {
    while (true) {
      var result = server.call(BenchServer.Get::new, Harness.TIMEOUT);
      if (!(result instanceof CallResult.Failed<?>(CallFailure.Overloaded _))) {
        var _ = result.orElseThrow();
        return;
      }
      LockSupport.parkNanos(FULL_WAIT_NANOS);
    }
  }

  private static void together(
      ProcessSystem system,
      List<ServerRef<BenchServer.Message>> servers,
      Consumer<ServerRef<BenchServer.Message>> body)
      throws InterruptedException {
    Harness.runAll(
        system, servers.stream().<ProcessBody>map(server -> _ -> body.accept(server)).toList());
  }
}
