package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Three simulated nodes, and holders that do exactly what a test says. */
final class LeaseScript {
  private static final Duration LONG = Duration.ofSeconds(100);

  final Simulation simulation = new Simulation(1, false);
  final QuorumSim cluster;

  LeaseScript(int voters) {
    cluster = new QuorumSim(simulation, 3, _ -> voters);
    cluster.isStoreShared = true;
    run(11_000);
  }

  void run(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  /** Opens a lease with one name, which is its id. */
  void open(int node, String id) {
    var _ =
        await(
            Opened.class,
            done ->
                cluster
                    .nodes
                    .get(node)
                    .clients
                    .ask(
                        ticket ->
                            new ClientLeaseInput.Open(
                                ticket, id, LONG.toNanos(), LeaseOrigin.UNKNOWN),
                        done));
    var _ = register(node, id, id);
  }

  /** Returns how long it took. */
  Duration register(int node, String id, String name) {
    return await(
        Granted.class, done -> send(node, new Acquire(id, name, false, Map.of(), 0, 0), done));
  }

  /** Returns how long it took. */
  Duration renew(int node, String id) {
    return await(Done.class, done -> send(node, new Renew(id), done));
  }

  void send(int node, OfLease request, Consumer<RegistryReply> then) {
    cluster
        .nodes
        .get(node)
        .clients
        .ask(ticket -> new ClientLeaseInput.Request(ticket, request), then);
  }

  private Duration await(Class<?> expected, Consumer<Consumer<RegistryReply>> request) {
    var reply = new CompletableFuture<RegistryReply>();
    request.accept(reply::complete);
    Duration took = simulation.runUntil("a reply", LONG, reply::isDone);
    assertThat(reply.join()).isInstanceOf(expected);
    return took;
  }

  /** What lookups on {@code node} find. */
  Pid lookUp(int node, String name) {
    return cluster.nodes.get(node).table.table().claim(name).orElseThrow().owner();
  }
}
