package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How a name gets from node c to node a. */
class NextOwnerTest {
  private static final ProcessName NAME = new ProcessName("n");
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private Simulation simulation;
  private QuorumSim cluster;
  private SimQuorumNode a;
  private SimQuorumNode c;

  @BeforeEach
  void start() {
    start(1);
  }

  private void start(long seed) {
    simulation = new Simulation(seed);
    cluster = new QuorumSim(simulation, 3, _ -> 3);
    a = cluster.nodes.getFirst();
    c = cluster.nodes.getLast();
    simulation.runFor(Duration.ofSeconds(6));
  }

  @Test
  void a_node_that_leaves_frees_its_names_long_before_its_tenure_expires() {
    var owner = c.register(NAME, new Mode.Unique());
    simulation.runUntil("registered on c", LIMIT, owner::isOwner);

    c.leave();
    simulation.runFor(Duration.ofSeconds(1));
    cluster.crash(2);
    var successor = a.register(NAME, new Mode.Unique());

    assertThat(simulation.runUntil("registered on a", LIMIT, successor::isOwner))
        .isLessThan(Duration.ofSeconds(1));
  }

  @Test
  @Tag("slow")
  void the_tenure_of_a_node_with_many_owners_runs_longer() {
    var owners =
        IntStream.range(0, 40_000)
            .mapToObj(i -> c.register(new ProcessName("n" + i), new Mode.Unique()))
            .toList();
    simulation.runFor(Duration.ofSeconds(6));
    assertThat(owners).allMatch(Owners.Candidate::isOwner);

    var _ = cluster.split(List.of(0, 0, 1));
    var expiry =
        simulation.runUntil("expired", LIMIT, () -> !a.status.otherHolders().contains(c.id));

    assertThat(expiry).isBetween(Duration.ofMillis(5_000), Duration.ofMillis(6_200));
  }

  static LongStream seeds() {
    return SeedRange.seeds(60);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_names_thread_that_stalls_during_a_registration_reports_no_late_success(long seed) {
    start(seed);
    var stalled = c.register(NAME, new Mode.Unique());
    simulation.runFor(Duration.ofMillis(5 + seed % 10));
    boolean wasRegistered = stalled.isOwner();
    Runnable resume = c.stallNames();
    var _ = cluster.split(List.of(0, 0, 1));
    simulation.runFor(Duration.ofSeconds(6));
    var successor = a.register(NAME, new Mode.Unique());
    simulation.runUntil("registered on a", LIMIT, successor::isOwner);

    resume.run();
    simulation.runFor(Duration.ofSeconds(3));

    assertThat(stalled.outcome instanceof Registration.Registered).isEqualTo(wasRegistered);
    assertThat(cluster.owners.all()).containsExactly(successor);
  }
}
