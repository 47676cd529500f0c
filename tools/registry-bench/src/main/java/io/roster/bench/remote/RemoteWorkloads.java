package io.roster.bench.remote;

import static io.roster.bench.Harness.TIMEOUT;

import io.roster.bench.BenchServer;
import io.roster.bench.Clients;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.beam.BeamPeer;
import io.roster.bench.pekko.PekkoPeer;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration.Registered;
import io.roster.core.process.SendResult;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.rpc.RpcResult;
import io.roster.net.transport.Feature;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.SignalEnvelope;
import io.roster.net.wire.SignalWire;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Calls, casts and names between three nodes on loopback. */
public final class RemoteWorkloads implements AutoCloseable {

  private static final int TIMED_CALLS = 50_000;

  private static final int CALLS_OF_ONE = 20_000;
  private static final int CALLS_OF_ALL = 100_000;
  private static final int CLIENTS = 100;
  private static final int CASTS = 500_000;
  private static final int LARGE_CASTS = 100_000;
  private static final int MANY_CASTS = 50_000_000;
  private static final int GROWTH_BYTES_MAX = 8 << 20;
  private static final NodeName REMOTE = new NodeName("bench-b");
  private static final BenchServer.Message SMALL = new BenchServer.Add(1);
  private static final BenchServer.Message LARGE = new BenchServer.Load(new byte[1024]);
  private static final int NAMES = 1_000;
  private static final double NANOS_PER_MICRO = 1_000;

  private final BenchCluster cluster;
  private final RosterNode node;
  private final ServerRef<BenchServer.Message> server;

  private final Peer beam = BeamPeer.ERLANG_NODES.late(this::close);
  private @Nullable RemoteWorkloads encrypted;
  private boolean isClosed;

  /** Starts the nodes. */
  public RemoteWorkloads(boolean isEncrypted) throws Exception {
    cluster = BenchCluster.start(isEncrypted);
    node = cluster.node();
    server = ServerRef.of(node.system(), new Named(new ProcessName(BenchModule.SERVER), REMOTE));
  }

  /** The calls of 100 clients come first and warm up for so long, because they need new JVMs. */
  public List<Group> groups(Duration warmUp) {
    var pekko = PekkoPeer.nodes(warmUp).late(this::close);
    return List.of(
        Group.of(
            "throughput",
            versusBoth(
                pekko,
                "call, 100 clients",
                effort -> firstCalls(effort, warmUp),
                "remote_call_100",
                6)),
        new Group("latency", latency()),
        new Group("throughput", throughput(pekko)),
        new Group("toolbox", new ToolboxWorkloads(node, REMOTE).workloads(beam)),
        new Group("bounds", bounds()),
        new Group("tls", tls()));
  }

  private List<Workload> latency() {
    Workload.Measurement bare = new PingPong()::micros;
    return List.of(
        Workload.of("bare ping-pong of two JVMs, p50", Unit.MICROSECONDS, bare),
        Workload.of("call {name, node}, p50", Unit.MICROSECONDS, effort -> callTime(effort, 50))
            .versus(Peer.ofEach("bare", Map.of("p50", bare)), "p50", 1 / 1.3)
            .versus(beam, "remote_call_p50"),
        Workload.of("call {name, node}, p99", Unit.MICROSECONDS, effort -> callTime(effort, 99))
            .versus(beam, "remote_call_p99", 1));
  }

  private List<Workload> throughput(Peer pekko) {
    return List.of(
        Workload.rate("call, 1 client", effort -> calls(effort, 1, CALLS_OF_ONE))
            .versus(beam, "remote_call_1"),
        versusBoth(pekko, "cast 1→1", this::castsOfOne, "remote_cast", 10),
        versusBoth(
            pekko, "cast 8→1", effort -> casts(effort, 8, CASTS, SMALL), "remote_cast_8", 10),
        versusBoth(
            pekko,
            "cast 1→1, 1 KiB",
            effort -> casts(effort, 1, LARGE_CASTS, LARGE),
            "remote_cast_kib",
            5),
        Workload.rate("register and unregister a global name, one by one", this::registrations)
            .versus(beam, "remote_register"));
  }

  private Workload versusBoth(
      Peer pekko, String title, Workload.Measurement ours, String key, double factor) {
    return Workload.rate(title, ours).versus(beam, key, factor).versus(pekko, key, factor);
  }

  private List<Workload> bounds() {
    return List.of(
        Workload.single("a small named cast on the wire", Unit.BYTES, _ -> castBytes()).atMost(64),
        Workload.single(
                "memory growth of both nodes over 50,000,000 casts", Unit.BYTES, this::growth)
            .atMost(GROWTH_BYTES_MAX),
        Workload.of("p99 of calls beside a flooded slow receiver", Unit.TIMES, this::duringFlood)
            .atMost(2));
  }

  private List<Workload> tls() {
    var peer = Peer.ofEach("plain", Map.of("calls", this::callsOfAll, "casts", this::castsOfOne));
    return List.of(
        Workload.of(
            "TLS: call, p50", Unit.MICROSECONDS, effort -> encrypted().callTime(effort, 50)),
        Workload.rate("TLS: call, 100 clients", effort -> encrypted().callsOfAll(effort))
            .versus(peer, "calls", 0.6),
        Workload.rate("TLS: cast 1→1", effort -> encrypted().castsOfOne(effort))
            .versus(peer, "casts", 0.6));
  }

  private RemoteWorkloads encrypted() throws Exception {
    if (encrypted == null) {
      encrypted = new RemoteWorkloads(/* isEncrypted= */ true);
    }
    return encrypted;
  }

  /** Includes the length prefix, and assumes a sender with a high serial. */
  private double castBytes() throws CodecException {
    var encoded =
        MessageTypes.builder().register("bench.add", BenchServer.Add.class).build().encode(SMALL);
    var body =
        new SignalEnvelope.Content.Body(
            encoded.type(),
            encoded.value(),
            encoded.replyTo(),
            0,
            SignalEnvelope.CallMonitor.NONE,
            false);
    var signal =
        SignalWire.encode(new SignalEnvelope(Integer.MAX_VALUE, server.destination(), body, ""));
    return Integer.BYTES
        + LinkWire.encode(new LinkMessage.Data(Feature.SIGNALS.number(), signal)).size();
  }

  private double growth(Effort effort) throws Exception {
    cast(1, effort.count(CASTS), SMALL);
    long before = memory();
    for (int round = 0; round < MANY_CASTS / CASTS; round++) {
      cast(1, effort.count(CASTS), SMALL);
    }
    return Math.max(0, memory() - before);
  }

  private long memory() {
    return node
        .rpc()
        .multicall(List.of(node.id().name(), REMOTE), BenchModule.MEMORY, true, TIMEOUT)
        .values()
        .stream()
        .mapToLong(RpcResult::orElseThrow)
        .sum();
  }

  /** The flooder casts as fast as it can, and waits a millisecond when it is refused. */
  private Rounds duringFlood(Effort effort) throws Exception {
    double quiet = callTime(effort, 99).median();
    Pid slow =
        node.rpc().start(REMOTE, BenchModule.SLOW, Duration.ofMillis(10), TIMEOUT).orElseThrow();
    Pid flooder =
        node.system()
            .spawn(
                self -> {
                  while (true) {
                    if (!(self.send(slow, SMALL) instanceof SendResult.Delivered)) {
                      Thread.sleep(1);
                    }
                  }
                });
    try {
      return callTime(effort, 99).map(flooded -> flooded / quiet);
    } finally {
      node.system().exit(flooder, ExitReason.shutdown());
      node.system().exit(slow, ExitReason.shutdown());
    }
  }

  private Rounds firstCalls(Effort effort, Duration warmUp) throws Exception {
    int calls = effort.count(CALLS_OF_ALL, CLIENTS);
    var servers = Collections.nCopies(CLIENTS, server);
    return effort.perSecondFromStart(
        warmUp, calls, () -> Clients.call(node.system(), servers, calls / CLIENTS));
  }

  private Rounds callsOfAll(Effort effort) throws Exception {
    return calls(effort, CLIENTS, CALLS_OF_ALL);
  }

  private Rounds castsOfOne(Effort effort) throws Exception {
    return casts(effort, 1, CASTS, SMALL);
  }

  private Rounds callTime(Effort effort, double percentile) throws Exception {
    effort.warmUp(() -> Clients.call(node.system(), List.of(server), effort.count(CALLS_OF_ONE)));
    return effort.repeatSlow(
        () ->
            Clients.times(
                        node.system(),
                        effort.count(TIMED_CALLS),
                        _ -> server.call(BenchServer.Get::new, TIMEOUT).orElseThrow())
                    .getValueAtPercentile(percentile)
                / NANOS_PER_MICRO);
  }

  private Rounds calls(Effort effort, int clients, int full) throws Exception {
    int calls = effort.count(full, clients);
    var servers = Collections.nCopies(clients, server);
    return effort.perSecond(calls, () -> Clients.call(node.system(), servers, calls / clients));
  }

  private Rounds casts(Effort effort, int senders, int full, BenchServer.Message message)
      throws Exception {
    int each = effort.count(full, senders) / senders;
    return effort.perSecond(each * senders, () -> cast(senders, each, message));
  }

  private void cast(int senders, int each, BenchServer.Message message)
      throws InterruptedException {
    long before = server.call(BenchServer.Get::new, TIMEOUT).orElseThrow();
    Clients.cast(node.system(), Collections.nCopies(senders, server), each, message);
    long arrived = server.call(BenchServer.Get::new, TIMEOUT).orElseThrow() - before;
    if (arrived != (long) senders * each) {
      throw new IllegalStateException(
          "expected %d casts to arrive, got: %d".formatted(senders * each, arrived));
    }
  }

  private Rounds registrations(Effort effort) throws Exception {
    int names = effort.count(NAMES);
    return effort.perSecond(names, () -> register(names));
  }

  private void register(int names) {
    var holders = new ArrayList<Pid>();
    for (int i = 0; i < names; i++) {
      holders.add(node.system().start(new BenchServer()).pid().orElseThrow());
    }
    for (int i = 0; i < names; i++) {
      var outcome = node.names().register(new ProcessName("bench-" + i), holders.get(i));
      if (!(outcome instanceof Registered)) {
        throw new IllegalStateException("expected a free name, got: " + outcome);
      }
    }
    for (int i = 0; i < names; i++) {
      var _ = node.names().unregister(new ProcessName("bench-" + i), holders.get(i));
    }
    holders.forEach(pid -> node.system().exit(pid, ExitReason.shutdown()));
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      try (var _ = encrypted) {
        cluster.close();
      }
    }
  }
}
