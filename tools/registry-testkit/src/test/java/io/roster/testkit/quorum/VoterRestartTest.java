package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.names.internal.NamesInput;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters restart, with their disks or without any. */
class VoterRestartTest {
  private static final Duration TTL = Duration.ofSeconds(100);

  private final Simulation simulation = new Simulation(1);

  @SuppressWarnings("NullAway.Init") // each test starts it
  private QuorumSim cluster;

  private int leases;

  @Test
  void with_disks_a_grant_outlasts_the_restart_of_the_only_reachable_voter_that_has_it() {
    start(3, true);
    var _ = restartAfterGrant();
    assertThat(acquire(2)).isInstanceOf(Taken.class);
  }

  @ParameterizedTest(name = "orderly: {0}")
  @ValueSource(booleans = {false, true})
  void with_disks_a_lease_outlasts_an_outage_of_all_voters_and_keeps_its_time(boolean isOrderly) {
    start(3, true);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    run(50);
    Runnable restart = isOrderly ? cluster.stop(cluster.nodes) : cluster.cutPower(cluster.nodes);
    run(200);
    restart.run();
    run(40);
    assertThat(acquire(1)).isInstanceOf(Taken.class);
    run(25);
    assertThat(acquire(1)).isInstanceOf(Granted.class);
  }

  @Test
  void with_a_longest_lease_a_forgotten_name_is_not_granted_until_its_holder_has_given_up() {
    startStrictly(3);
    var _ = restartAfterGrant();

    for (int node : List.of(1, 2)) {
      var process =
          cluster.nodes.get(node).register(new ProcessName("leader"), new NamesInput.Mode.Unique());
      assertThat(acquire(node)).isInstanceOf(Failed.class).asString().contains("longest-lease");
      run(6);
      assertThat(process.outcome).asString().contains("Refused", "longest-lease");
    }
    run(60);
    assertThat(acquire(2)).isInstanceOf(Failed.class);
    run(25);
    assertThat(acquire(2)).isInstanceOf(Granted.class);
  }

  @Test
  @Tag("slow")
  void the_voter_with_the_forgotten_grant_returns_to_the_new_log() {
    startStrictly(3);
    restartAfterGrant().run();
    run(3);
    assertThat(acquire(0)).asString().contains("longest-lease");
    run(110);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    assertThat(acquire(2)).isInstanceOf(Taken.class);
  }

  @Test
  @Tag("slow")
  void with_a_longest_lease_voters_that_restart_together_do_not_count_each_other() {
    startStrictly(3);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    List.of(0, 1, 2).forEach(cluster::restart);
    run(90);

    assertThat(acquire(0)).isInstanceOf(Failed.class);
    run(30);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
  }

  @Test
  @Tag("slow")
  void a_rolling_restart_does_not_wait_even_with_one_of_five_voters_down() {
    startStrictly(5);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    cluster.crash(4);

    for (int node = 0; node < 4; node++) {
      cluster.restart(node);
      run(7);
      assertThat(acquire(node)).isInstanceOf(Taken.class);
    }
  }

  @Test
  void by_default_two_of_three_voters_serve_after_their_first_start_and_after_a_restart() {
    cluster = new QuorumSim(simulation, 3, _ -> 3);
    cluster.crash(0);
    run(7);
    assertThat(acquire(1)).isInstanceOf(Granted.class);

    cluster.restart(1);
    run(7);
    assertThat(acquire(1)).isInstanceOf(Taken.class);
  }

  /** Only a and b have the grant. Then b restarts, and a is cut off until the result runs. */
  private Runnable restartAfterGrant() {
    Runnable reconnectThird = cluster.isolate(2);
    run(10);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    Runnable reconnectFirst = cluster.isolate(0);
    cluster.restart(1);
    reconnectThird.run();
    run(12);
    return reconnectFirst;
  }

  private void start(int voters, boolean hasDisks) {
    cluster = new QuorumSim(simulation, voters, _ -> voters, ProtocolLimits.USUAL, hasDisks);
    run(7);
  }

  private void startStrictly(int voters) {
    start(voters, false);
    cluster.longestLease = Optional.of(TTL);
    for (int node = 0; node < cluster.nodes.size(); node++) {
      cluster.restart(node);
      run(7);
    }
  }

  /** A new lease asks for the name. */
  private RegistryReply acquire(int node) {
    String id = "lease" + ++leases;
    var opened =
        ask(
            node,
            ticket -> new ClientLeaseInput.Open(ticket, id, TTL.toNanos(), LeaseOrigin.UNKNOWN));
    var request = new RegistryRequest.Acquire(id, "leader", false, Map.of(), 0, 0);
    return opened instanceof Opened
        ? ask(node, ticket -> new ClientLeaseInput.Request(ticket, request))
        : opened;
  }

  private RegistryReply ask(int node, LongFunction<ClientLeaseInput> input) {
    var reply = new CompletableFuture<RegistryReply>();
    cluster.nodes.get(node).clients.ask(input, reply::complete);
    simulation.runUntil("a reply", Duration.ofSeconds(60), reply::isDone);
    return reply.join();
  }

  private void run(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
  }
}
