package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest;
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
import org.junit.jupiter.api.Test;

/** A voter restarts without the records that it has acknowledged. */
class VoterRestartTest {
  private static final Duration TTL = Duration.ofSeconds(100);

  private final Simulation simulation = new Simulation(1);
  private QuorumSim cluster = new QuorumSim(simulation, 3, _ -> 3);
  private int leases;

  @Test
  void with_a_longest_lease_a_forgotten_name_is_not_granted_until_its_holder_has_given_up() {
    var _ = forgetGrant();

    for (int node : List.of(1, 2)) {
      var process =
          cluster.nodes.get(node).register(new ProcessName("leader"), new NamesInput.Mode.Unique());
      assertThat(acquire(node))
          .isInstanceOf(Failed.class)
          .asString()
          .contains("voter b", "reconnect");
      run(6);
      assertThat(process.outcome).asString().contains("Refused", "voter b", "reconnect");
    }
    run(60);
    assertThat(acquire(2)).isInstanceOf(Failed.class);
    run(25);
    assertThat(acquire(2)).isInstanceOf(Granted.class);
  }

  @Test
  void the_wait_ends_when_the_voter_with_the_record_returns() {
    forgetGrant().run();
    run(3);

    assertThat(acquire(2)).isInstanceOf(Taken.class);
  }

  @Test
  void with_a_longest_lease_voters_that_restart_together_do_not_count_each_other() {
    startStrictly();
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    List.of(0, 1, 2).forEach(cluster::restart);
    run(90);

    assertThat(acquire(0)).isInstanceOf(Failed.class);
    run(30);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
  }

  @Test
  void a_rolling_restart_does_not_wait_even_with_one_of_five_voters_down() {
    List.of(0, 1, 2).forEach(cluster::crash);
    cluster = new QuorumSim(simulation, 5, _ -> 5);
    startStrictly();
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
    cluster.crash(0);
    run(7);
    assertThat(acquire(1)).isInstanceOf(Granted.class);

    cluster.restart(1);
    run(7);
    assertThat(acquire(1)).isInstanceOf(Taken.class);
  }

  /** Leaves the only record on a, and returns the action that reconnects that node. */
  private Runnable forgetGrant() {
    startStrictly();
    Runnable reconnectThird = cluster.isolate(2);
    run(10);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    Runnable reconnectFirst = cluster.isolate(0);
    cluster.restart(1);
    reconnectThird.run();
    run(12);
    return reconnectFirst;
  }

  private void startStrictly() {
    run(7);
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
