package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two leases on each node keep taking one lock, and the judges set the last node aside. */
class SickWaitersTest {
  private final Simulation simulation = new Simulation(1, false);
  private final int[] turns = new int[4];

  @SuppressWarnings("NullAway.Init") // each test starts it
  private LanSim cluster;

  @ParameterizedTest(name = "{0} nodes, {1} voters, {2} pauses")
  @CsvSource({"3, 0, 2", "3, 3, 4", "4, 3, 2"})
  void a_node_that_answers_gets_its_turns_although_it_is_set_aside(
      int nodes, int voters, int pauses) {
    LanHost sick = start(nodes, voters);
    for (int i = 0; i < pauses; i++) {
      countFor(3_000);
      sick.pause(1_600);
      countFor(1_600 + 2_000);
    }

    countFor(3_000);

    assertThat(cluster.hosts)
        .allMatch(it -> it.health.diagnosis.aside().contains(sick.node.id.name()));
    assertThat(turns[nodes - 1]).isGreaterThan(5).isBetween(turns[0] - 2, turns[0] + 2);
  }

  @ParameterizedTest(name = "{0} voters, {1}")
  @CsvSource({"0, slow", "3, slow", "3, flapping", "3, lossy"})
  @Tag("slow")
  void a_node_that_does_not_answer_holds_up_nobody(int voters, String fault) {
    LanHost sick = start(3, voters);
    switch (fault) {
      case "slow" -> sick.delayMillis = 200;
      case "lossy" -> sick.loss = 0.3;
      default -> cluster.every(4_000, () -> sick.setCut(!sick.isDeaf));
    }
    countFor(30_000);

    for (int second = 0; second < 16; second++) {
      countFor(1_000);
      assertThat(turns[0] + turns[1]).as("turns in second %d", second).isGreaterThan(8);
    }
  }

  private LanHost start(int nodes, int voters) {
    cluster = new LanSim(simulation, nodes, voters, ProtocolLimits.USUAL);
    countFor(6_000);
    for (int i = 0; i < 2 * nodes; i++) {
      int node = i % nodes;
      String lease = "lease" + i;
      long ttl = Duration.ofHours(1).toNanos();
      cluster
          .nodes
          .get(node)
          .clients
          .ask(
              ticket -> new ClientLeaseInput.Open(ticket, lease, ttl, LeaseOrigin.UNKNOWN),
              _ -> cluster.after(1, () -> lock(node, lease)));
    }
    countFor(1_000);
    return cluster.hosts.getLast();
  }

  private void lock(int node, String lease) {
    send(
        node,
        new Acquire(lease, "l", true, Map.of(), 10_000, 0),
        reply -> {
          turns[node] += reply instanceof Granted ? 1 : 0;
          cluster.after(50, () -> unlock(node, lease));
        });
  }

  private void unlock(int node, String lease) {
    send(
        node,
        new Release(lease, "l", true, 0),
        reply -> {
          if (reply instanceof RegistryReply.Failed) {
            cluster.after(100, () -> unlock(node, lease));
          } else {
            lock(node, lease);
          }
        });
  }

  private void send(int node, OfLease request, Consumer<RegistryReply> then) {
    cluster
        .nodes
        .get(node)
        .clients
        .ask(
            ticket -> new ClientLeaseInput.Request(ticket, request),
            reply -> cluster.after(1, () -> then.accept(reply)));
  }

  private void countFor(long millis) {
    Arrays.fill(turns, 0);
    simulation.runFor(Duration.ofMillis(millis));
  }
}
