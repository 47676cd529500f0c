package io.roster.bench.scale;

import static io.roster.bench.Harness.TIMEOUT;

import io.roster.bench.Harness;
import io.roster.bench.StoredCounter;
import io.roster.bench.StoredCounter.Increment;
import io.roster.bench.StoredCounter.Total;
import io.roster.bench.load.LoadServer;
import io.roster.bench.load.Polling;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessBody;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.internal.UsedHeap;
import io.roster.worker.WorkerType;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A JVM with a node that has default options, controlled by {@link ScaleRun}. */
final class ScaleNode {
  private static final WorkerType<Total, Increment, String> RUNNING =
      type("runs", Duration.ofDays(1));
  private static final WorkerType<Total, Increment, String> STORED =
      type("rest", Duration.ofMillis(200));

  private final RosterNode node;
  private final int callers;
  private final Pid owner;
  private final AtomicInteger serials = new AtomicInteger();

  private ScaleNode(RosterNode node, int callers) {
    this.node = node;
    this.callers = callers;
    this.owner = Harness.idle(node.system());
  }

  private static WorkerType<Total, Increment, String> type(String alias, Duration idleTimeout) {
    return WorkerType.perId(alias, StoredCounter.class, _ -> new StoredCounter())
        .withIdleTimeout(idleTimeout);
  }

  /** Takes the arguments of a node of a load cluster. */
  public static void main(String[] arguments) throws Exception {
    var options = NodeOptions.loopback(arguments[0]).withCluster(arguments[1]).withStore("memory");
    String url = LoadServer.readUrl();
    if (!url.isEmpty()) {
      options = options.withStore(url);
    }
    if (arguments.length > 3) {
      options = options.withSeeds(List.of(HostPort.parse(arguments[3])));
    }
    var node =
        RosterNode.builder(options)
            .module(RUNNING)
            .module(STORED)
            .module(context -> context.message("bench.increment", Increment.class))
            .withoutShutdownHook()
            .start();
    new ScaleNode(node, Integer.parseInt(arguments[2])).serve();
  }

  private void serve() throws Exception {
    var gossip = (GossipMembership) node.membership();
    var server = new LoadServer((_, _) -> {}, 0);
    server.on("members", count -> awaitMembers(Integer.parseInt(count)));
    server.on("copies", _ -> await("all copies", node::hasAllCopies));
    server.on("holds", names -> awaitNames(Long.parseLong(names)));
    server.on("link-port", _ -> node.linkAddress().getPort());
    server.on("hazelcast-port", _ -> node.arbiterAddress().getPort());
    server.on("gossip-bytes", _ -> gossip.stats().bytesSent());
    server.on("datagrams", _ -> gossip.stats().datagramsSent());
    server.on("deaths", _ -> gossip.stats().detection().ends());
    server.on("threads", _ -> ManagementFactory.getThreadMXBean().getThreadCount());
    server.on(
        "cpu", _ -> ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis());
    server.on("heap", _ -> UsedHeap.afterGc());
    serveAdding(server, "name", id -> register("name/" + id));
    serveAdding(server, "worker", id -> call(RUNNING, id));
    serveAdding(server, "id", id -> call(STORED, id));
    server.serve("127.0.0.1:" + node.gossipAddress().getPort());
  }

  private double awaitMembers(int count) throws Exception {
    return await(
        "a ready cluster of " + count + " nodes",
        () ->
            node.transport().peers().size() == count - 1
                && node.view().readiness().failing().isEmpty());
  }

  private double awaitNames(long count) throws Exception {
    return await(count + " names", () -> node.names().streamClaims().count() == count);
  }

  /** Checks rarely, because the checks would count as the node's CPU time. */
  private static double await(String expected, BooleanSupplier condition) throws Exception {
    return Polling.await(
        expected,
        () -> {
          Thread.sleep(Duration.ofMillis(300));
          return condition.getAsBoolean();
        });
  }

  private void serveAdding(LoadServer server, String item, Consumer<String> action) {
    server.on(item, count -> add(Integer.parseInt(count), callers, action));
    server.on(item + "-alone", count -> add(Integer.parseInt(count), 1, action));
  }

  /** Gives the action new ids of 15 bytes, so that each name has 20. */
  private double add(int count, int processes, Consumer<String> action)
      throws InterruptedException {
    var left = new AtomicInteger(count);
    String prefix = (node.id().name().value() + "-----").substring(0, 6);
    ProcessBody body =
        _ -> {
          while (left.getAndDecrement() > 0) {
            action.accept(prefix + (100_000_000 + serials.getAndIncrement()));
          }
        };
    Harness.runAll(node.system(), Collections.nCopies(processes, body), Duration.ofMinutes(9));
    return count;
  }

  private void register(String name) {
    var outcome = node.names().register(name, owner);
    if (!(outcome instanceof Registration.Registered)) {
      throw new IllegalStateException("expected to register " + name + ", got: " + outcome);
    }
  }

  private void call(WorkerType<Total, Increment, String> type, String id) {
    var _ = node.worker(type, id).<Long>call(Increment::new, TIMEOUT).orElseThrow();
  }
}
