package io.roster.bench.stress;

import io.roster.bench.BenchServer;
import io.roster.bench.Clients;
import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.server.ServerRef;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The cost of long mailboxes and of many messages. */
final class Backlog {

  /** The ratio of the two backlogs, and so of their latencies if the cost is linear. */
  static final int FACTOR = 100;

  /** Negligible in a heap of gigabytes. */
  static final int GROWTH_BYTES = 1_000_000;

  private static final int MANY = 100_000;
  private static final int FEW = MANY / FACTOR;
  private static final int ROUNDS = 11;
  private static final int WARM_UPS = 20;
  private static final int CALLS = 20_000;
  private static final int THROUGH = 10_000_000;
  private static final int WARM_UP_DIVISOR = 3;

  private Backlog() {}

  /** The latency of a call behind a long backlog, relative to a short one. */
  static double ahead(Effort effort) throws Exception {
    try (var system = Harness.system()) {
      var server = system.start(new BenchServer(), StartOptions.DEFAULT.withMailboxMax(MANY + 1));
      for (int i = 0; i < effort.count(WARM_UPS); i++) {
        callBehind(system, server, MANY);
      }
      int rounds = effort.count(ROUNDS);
      var few = Rounds.repeat(rounds * 10, () -> callBehind(system, server, FEW));
      var many = Rounds.repeat(rounds, () -> callBehind(system, server, MANY));
      return many.median() / few.median();
    }
  }

  /** The time from resuming the server to the reply. */
  private static double callBehind(
      ProcessSystem system, ServerRef<BenchServer.Message> server, int messages) {
    var pid = server.pid().orElseThrow();
    var add = new BenchServer.Add(1);
    system.suspend(pid);
    for (int i = 0; i < messages; i++) {
      var _ = server.cast(add);
    }
    var answer = server.ask(BenchServer.Get::new);
    long started = System.nanoTime();
    system.resume(pid);
    var _ = answer.await(Harness.TIMEOUT).orElseThrow();
    return (double) (System.nanoTime() - started);
  }

  /** The latency of calls from a process with a long mailbox, relative to an empty one. */
  static double own(Effort effort) throws Exception {
    int calls = effort.count(CALLS);
    try (var system = Harness.system()) {
      var server = Harness.server(system);
      long none = Long.MAX_VALUE;
      long many = Long.MAX_VALUE;
      for (int i = 0; i < effort.count(ROUNDS); i++) {
        none = Math.min(none, callsWith(system, server, 0, calls));
        many = Math.min(many, callsWith(system, server, MANY, calls));
      }
      return many / (double) none;
    }
  }

  private static long callsWith(
      ProcessSystem system, ServerRef<BenchServer.Message> server, int messages, int calls)
      throws Exception {
    var nanos = new CompletableFuture<Long>();
    var _ =
        system.spawn(
            self -> {
              for (int i = 0; i < messages; i++) {
                var _ = self.send(self.pid(), "message");
              }
              long started = System.nanoTime();
              for (int i = 0; i < calls; i++) {
                var _ = server.call(BenchServer.Get::new, Harness.TIMEOUT).orElseThrow();
              }
              nanos.complete(System.nanoTime() - started);
            });
    return nanos.get();
  }

  /** The heap growth over many messages, in bytes. */
  static double growth(Effort effort) throws Exception {
    int messages = effort.count(THROUGH);
    try (var system = Harness.system()) {
      var servers = List.of(Harness.server(system));
      Clients.cast(system, servers, messages / WARM_UP_DIVISOR);
      long before = Harness.liveHeapBytes();
      Clients.cast(system, servers, messages);
      return Math.max(0, Harness.liveHeapBytes() - before);
    }
  }
}
