package io.roster.bench.local;

import io.roster.bench.BenchServer;
import io.roster.bench.Clients;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.bench.Workload;
import io.roster.bench.beam.BeamPeer;
import io.roster.bench.pekko.PekkoPeer;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult.Delivered;
import io.roster.core.server.ServerRef;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/** Spawning and messaging on one node. */
public final class MessageWorkloads {

  private static final int CALLS = 200_000;
  private static final int CASTS = 1_000_000;
  private static final int PAIRS = 100;
  private static final int SENDERS = 8;
  private static final long FULL_WAIT_NANOS = 10_000;

  private MessageWorkloads() {}

  public static Group group() {
    return Group.of(
        "messages",
        Workload.rate("spawn and exit", MessageWorkloads::spawn)
            .versus(BeamPeer.ERLANG, "spawn", 4),
        Workload.rate("call 1→1", effort -> calls(effort, 1, 1))
            .versus(BeamPeer.ERLANG, "call_1_1", 1.5)
            .versus(PekkoPeer.PEKKO, "ask_1_1"),
        Workload.rate("call 100→1", effort -> calls(effort, PAIRS, 1))
            .versus(BeamPeer.ERLANG, "call_100_1", 3.5),
        Workload.rate("call 100 pairs", effort -> calls(effort, PAIRS, PAIRS))
            .versus(BeamPeer.ERLANG, "call_100_100", 3),
        Workload.rate("cast 1→1", effort -> casts(effort, 1, 1))
            .versus(BeamPeer.ERLANG, "cast_1_1", 2)
            .versus(PekkoPeer.PEKKO, "tell_1_1", 1),
        Workload.rate("cast 8→1", effort -> casts(effort, SENDERS, 1))
            .versus(BeamPeer.ERLANG, "cast_8_1", 4),
        Workload.rate("cast 100 pairs", effort -> casts(effort, PAIRS, PAIRS))
            .versus(BeamPeer.ERLANG, "cast_100_100", 4),
        Workload.rate("plain send 1→1", MessageWorkloads::sends)
            .versus(BeamPeer.ERLANG, "send_1_1", 1.3));
  }

  private static Rounds spawn(Effort effort) throws Exception {
    int count = effort.count(CALLS);
    try (var system = Harness.system()) {
      return effort.perSecond(count, () -> spawn(system, count));
    }
  }

  private static void spawn(ProcessSystem system, int count) throws InterruptedException {
    var ended = new CountDownLatch(count);
    Harness.run(
        system,
        self -> {
          for (int i = 0; i < count; i++) {
            var _ = self.spawn(_ -> ended.countDown());
          }
        });
    ended.await();
  }

  private static Rounds calls(Effort effort, int clients, int servers) throws Exception {
    int count = effort.count(CALLS, clients);
    try (var system = Harness.system()) {
      var targets = targets(system, clients, servers);
      return effort.perSecond(count, () -> Clients.call(system, targets, count / clients));
    }
  }

  private static Rounds casts(Effort effort, int clients, int servers) throws Exception {
    int count = effort.count(CASTS, clients);
    try (var system = Harness.system()) {
      var targets = targets(system, clients, servers);
      return effort.perSecond(count, () -> Clients.cast(system, targets, count / clients));
    }
  }

  /** The server of each client: either shared or one per client. */
  private static List<ServerRef<BenchServer.Message>> targets(
      ProcessSystem system, int clients, int servers) {
    var started = Harness.servers(system, servers);
    return servers == 1 ? Collections.nCopies(clients, started.getFirst()) : started;
  }

  private static Rounds sends(Effort effort) throws Exception {
    int count = effort.count(CASTS);
    try (var system = Harness.system()) {
      return effort.perSecond(count, () -> send(system, count));
    }
  }

  private static void send(ProcessSystem system, int count) throws InterruptedException {
    var received = new CountDownLatch(1);
    Pid sink =
        system.spawn(
            self -> {
              for (int i = 0; i < count; i++) {
                var _ = self.receive();
              }
              received.countDown();
            });
    var _ = system.spawn(self -> sendAll(self, sink, count));
    received.await();
  }

  private static void sendAll(ProcessContext self, Pid sink, int count) {
    for (int i = 0; i < count; i++) {
      while (!(self.send(sink, "message") instanceof Delivered)) {
        // Wait while the mailbox is full, as a BEAM sender would.
        LockSupport.parkNanos(FULL_WAIT_NANOS);
      }
    }
  }
}
