package io.roster.bench.workers;

import io.roster.bench.BenchServer;
import io.roster.bench.Clients;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Harness;
import io.roster.bench.Peer;
import io.roster.bench.StoredCounter.Increment;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.hazelcast.HazelcastPeer;
import io.roster.bench.remote.BenchCluster;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessBody;
import io.roster.core.server.ServerRef;
import io.roster.node.RosterNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Calls that change a worker's state. */
public final class CallWorkloads {

  private static final String REMOTE = "bench-b";

  /** Equal to the number of records that the peer's single writer uses. */
  private static final int CALLED = 100;

  private static final int CALLS_OF_ONE = 20_000;
  private static final int CLIENTS = 1_000;
  private static final int CALLS_OF_ALL = 200_000;
  private static final double NANOS_PER_MICRO = 1_000;

  private final BenchCluster cluster;
  private final RosterNode node;

  public CallWorkloads(BenchCluster cluster) {
    this.cluster = cluster;
    this.node = cluster.node();
  }

  public Group group() {
    var peer = new CallAndHazelcast();
    return new Group(
        "calls",
        List.of(
            Workload.of("plain call to another node, p50", Unit.MICROSECONDS, this::plainCall),
            Workload.of(
                    "stored call, p50, beside a plain call and executeOnKey",
                    Unit.MICROSECONDS,
                    this::storedCall)
                .versus(peer, HazelcastPeer.WRITE, 1 / 1.3),
            Workload.rate("stored calls, 1,000 clients, beside as many writers", this::storedCalls)
                .versus(peer, HazelcastPeer.BATCHES, 0.5)));
  }

  /** Adds the latency of a plain Roster call to the latency of Hazelcast's write. */
  private final class CallAndHazelcast implements Peer {

    private final HazelcastPeer hazelcast = new HazelcastPeer();

    @Override
    public String title() {
      return hazelcast.title();
    }

    @Override
    public Map<String, Double> measure(Set<String> keys, Effort effort)
        throws IOException, InterruptedException {
      var figures = new HashMap<>(hazelcast.measure(keys, effort));
      figures.merge(HazelcastPeer.WRITE, plainCall(effort), Double::sum);
      return figures;
    }
  }

  private double plainCall(Effort effort) throws InterruptedException {
    var server = cluster.echoServer(REMOTE);
    return median(effort, _ -> server.call(BenchServer.Get::new, Harness.TIMEOUT).orElseThrow());
  }

  private double storedCall(Effort effort) throws InterruptedException {
    var workers = remoteWorkers();
    return median(effort, i -> call(workers.get(i % workers.size())));
  }

  /** Starts extra workers, because the cluster decides where each runs. */
  private List<ServerRef<Increment>> remoteWorkers() throws InterruptedException {
    var names = names("far-", 4 * CALLED);
    WorkerDriver.start(node, names);
    Predicate<ProcessName> isRemote =
        name -> node.names().whereis(name).filter(this::isRemote).isPresent();
    WorkerDriver.await(
        node, System.nanoTime(), _ -> names.stream().filter(isRemote).count() >= CALLED);
    return names.stream().filter(isRemote).limit(CALLED).map(this::worker).toList();
  }

  private boolean isRemote(Pid pid) {
    return pid.node().name().value().equals(REMOTE);
  }

  private double median(Effort effort, IntConsumer call) throws InterruptedException {
    int count = effort.count(CALLS_OF_ONE);
    var _ = Clients.times(node.system(), count, call);
    return Clients.times(node.system(), count, call).getValueAtPercentile(50) / NANOS_PER_MICRO;
  }

  private double storedCalls(Effort effort) throws Exception {
    int each = effort.count(CALLS_OF_ALL, CLIENTS) / CLIENTS;
    var names = names("client-", CLIENTS);
    WorkerDriver.start(node, names);
    List<ProcessBody> clients =
        names.stream()
            .map(this::worker)
            .<ProcessBody>map(worker -> _ -> IntStream.range(0, each).forEach(_ -> call(worker)))
            .toList();
    return effort.perSecond(CLIENTS * each, () -> Harness.runAll(node.system(), clients));
  }

  private static void call(ServerRef<Increment> worker) {
    var _ = worker.call(Increment::new, Harness.TIMEOUT).orElseThrow();
  }

  private ServerRef<Increment> worker(ProcessName name) {
    return ServerRef.of(node.system(), new Via(node.names(), name));
  }

  private static List<ProcessName> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> new ProcessName(prefix + i)).toList();
  }
}
