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

/** Processes that call and cast, and wait until all is done. */
public final class Clients {

  private static final long FULL_WAIT_NANOS = 10_000;

  private Clients() {}

  /** One process for each server of the list makes {@code calls} calls, one after the other. */
  public static void call(
      ProcessSystem system, List<ServerRef<EchoServer.Message>> servers, int calls)
      throws InterruptedException {
    together(
        system,
        servers,
        server -> {
          for (int i = 0; i < calls; i++) {
            var _ = server.call(EchoServer.Get::new, Stage.PATIENCE).orElseThrow();
          }
        });
  }

  /** How many nanoseconds each of {@code count} calls takes that one process makes in turn. */
  public static Histogram times(ProcessSystem system, int count, IntConsumer call)
      throws InterruptedException {
    var times = new Histogram(3);
    Stage.run(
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

  /** One process for each server of the list casts, and then asks once, so that all has arrived. */
  public static void cast(
      ProcessSystem system, List<ServerRef<EchoServer.Message>> servers, int casts)
      throws InterruptedException {
    cast(system, servers, casts, new EchoServer.Add(1));
  }

  /** The same with another message. */
  public static void cast(
      ProcessSystem system,
      List<ServerRef<EchoServer.Message>> servers,
      int casts,
      EchoServer.Message message)
      throws InterruptedException {
    together(
        system,
        servers,
        server -> {
          for (int i = 0; i < casts; i++) {
            // A full buffer refuses; the sender waits for the receiver, as the BEAM's would.
            while (!(server.cast(message) instanceof Delivered)) {
              LockSupport.parkNanos(FULL_WAIT_NANOS);
            }
          }
          awaitHandled(server);
        });
  }

  /** Other senders may keep the mailbox full, which refuses a call too. */
  private static void awaitHandled(ServerRef<EchoServer.Message> server) {
    while (true) {
      var result = server.call(EchoServer.Get::new, Stage.PATIENCE);
      if (!(result instanceof CallResult.Failed<?>(CallFailure.Overloaded _))) {
        var _ = result.orElseThrow();
        return;
      }
      LockSupport.parkNanos(FULL_WAIT_NANOS);
    }
  }

  private static void together(
      ProcessSystem system,
      List<ServerRef<EchoServer.Message>> servers,
      Consumer<ServerRef<EchoServer.Message>> body)
      throws InterruptedException {
    Stage.runAll(
        system, servers.stream().<ProcessBody>map(server -> _ -> body.accept(server)).toList());
  }
}
