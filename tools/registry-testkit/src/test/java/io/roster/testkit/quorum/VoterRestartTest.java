package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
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

/** Voters restart, with their disks or with empty ones. */
class VoterRestartTest {
  private final Simulation simulation = new Simulation(1);

  @SuppressWarnings("NullAway.Init") // each test starts it
  private QuorumSim cluster;

  private Duration ttl = Duration.ofSeconds(100);
  private int leases;

  @Test
  void a_grant_outlasts_the_restart_of_the_only_reachable_voter_that_has_it() {
    start(3);
    restartAfterGrant();
    assertThat(acquire(2)).isInstanceOf(Taken.class);
  }

  @ParameterizedTest(name = "orderly: {0}")
  @ValueSource(booleans = {false, true})
  void a_lease_outlasts_an_outage_of_all_voters_and_keeps_its_time(boolean isOrderly) {
    start(3);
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

  @ParameterizedTest(name = "{0} s")
  @ValueSource(ints = {60, 100})
  void after_lost_logs_grants_wait_for_a_lease_that_the_surviving_copy_lacks(int seconds) {
    ttl = Duration.ofSeconds(seconds);
    start(3);
    assertThat(open(0)).isInstanceOf(Opened.class);
    run(seconds + 5);
    Runnable reconnect = cluster.isolate(2);
    run(10);
    assertThat(acquire(0)).isInstanceOf(Granted.class);

    List.of(0, 1).forEach(cluster::wipe);
    reconnect.run();
    run(seconds - 5);

    assertThat(acquire(2)).asString().contains("forgotten leases");
    run(seconds / 5 + 15);
    assertThat(acquire(2)).isInstanceOf(Granted.class);
  }

  @Test
  void the_first_lease_of_over_a_minute_needs_all_voters_and_later_ones_do_not() {
    start(3);
    cluster.crash(2);
    run(3);
    assertThat(open(0)).asString().contains("over 60 s needs all voters once", "[c]");
    ttl = Duration.ofSeconds(60);
    assertThat(open(0)).isInstanceOf(Opened.class);

    cluster.restart(2);
    run(7);
    ttl = Duration.ofHours(1);
    assertThat(open(0)).isInstanceOf(Opened.class);

    cluster.crash(2);
    List.of(0, 1).forEach(cluster::restart);
    run(7);
    assertThat(open(1)).isInstanceOf(Opened.class);
  }

  @Test
  @Tag("slow")
  void with_a_longest_lease_grants_wait_even_if_all_voters_have_lost_their_logs() {
    start(3);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    cluster.longestLease = Optional.of(ttl);
    List.of(0, 1, 2).forEach(cluster::wipe);
    run(90);

    assertThat(acquire(0)).isInstanceOf(Failed.class);
    run(30);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
  }

  @Test
  void two_empty_voters_grant_nothing_while_the_third_has_the_log() {
    start(3);
    assertThat(acquire(2)).isInstanceOf(Granted.class);
    var _ = cluster.isolate(2);

    List.of(0, 1).forEach(cluster::wipe);
    run(30);

    assertThat(acquire(0)).isInstanceOf(Failed.class);
  }

  @Test
  @Tag("slow")
  void a_rolling_restart_does_not_wait_even_with_one_of_five_voters_down() {
    start(5);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    cluster.crash(4);

    for (int node = 0; node < 4; node++) {
      cluster.restart(node);
      run(7);
      assertThat(acquire(node)).isInstanceOf(Taken.class);
    }
  }

  /** Only a and b have the grant. Then b restarts, and a is cut off. */
  private void restartAfterGrant() {
    assertThat(open(0)).isInstanceOf(Opened.class);
    Runnable reconnectThird = cluster.isolate(2);
    run(10);
    assertThat(acquire(0)).isInstanceOf(Granted.class);
    var _ = cluster.isolate(0);
    cluster.restart(1);
    reconnectThird.run();
    run(12);
  }

  private void start(int voters) {
    cluster = new QuorumSim(simulation, voters, _ -> voters);
    run(7);
    var _ = cluster.nodes.getFirst().log.orElseThrow().registry.version.raise();
    run(1);
  }

  private RegistryReply open(int node) {
    String id = "lease" + ++leases;
    return ask(
        node, ticket -> new ClientLeaseInput.Open(ticket, id, ttl.toNanos(), LeaseOrigin.UNKNOWN));
  }

  /** A new lease asks for the name. */
  private RegistryReply acquire(int node) {
    RegistryReply opened = open(node);
    if (!(opened instanceof Opened(String id, _))) {
      return opened;
    }
    var request = new RegistryRequest.Acquire(id, "leader", false, Map.of(), 0, 0);
    return ask(node, ticket -> new ClientLeaseInput.Request(ticket, request));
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
