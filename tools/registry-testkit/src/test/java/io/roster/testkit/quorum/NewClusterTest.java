package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.testkit.quorum.Owners.Candidate;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The voters a, b and c start with the mark of a first start, beside a node that does not vote. */
class NewClusterTest {
  private static final ProcessName NAME = new ProcessName("n");
  private static final List<Integer> VOTERS = List.of(0, 1, 2);
  private static final int OUTSIDER = 3;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** On the fastest of the simulated clocks. */
  private static final Duration SILENCE = TenureTiming.EXPIRY.multipliedBy(95).dividedBy(100);

  private Simulation simulation = new Simulation(1);
  private QuorumSim cluster = new QuorumSim(simulation, 4, _ -> 3);

  /** Links take up to 0.3 s here, and a frame that precedes one is repeated after 0.4 s. */
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void marked_voters_grant_as_soon_as_they_have_met(long seed) {
    simulation = new Simulation(seed);
    cluster = new QuorumSim(simulation, 4, _ -> 3);
    VOTERS.forEach(it -> start(it, new SimFolder().markFirstStart()));

    for (int voter : VOTERS) {
      own(voter, new ProcessName("of" + voter));
    }

    assertThat(simulation.now()).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void voters_that_have_all_lost_their_disks_wait_for_an_owner_that_they_cannot_reach() {
    VOTERS.forEach(it -> start(it, new SimFolder().markFirstStart()));
    Candidate first = own(OUTSIDER, NAME);
    var _ = cluster.isolate(OUTSIDER);

    VOTERS.forEach(it -> start(it, new SimFolder()));

    assertThat(timeUntilAnyVoterHolds()).isGreaterThan(SILENCE);
    assertThat(own(0, NAME)).isNotEqualTo(first).isIn(cluster.owners.all());
    assertThat(cluster.owners.all()).hasSize(1);
  }

  @Test
  void a_mark_is_gone_even_if_the_power_fails_before_the_log_is_created() {
    var disks = VOTERS.stream().map(_ -> new SimFolder().markFirstStart()).toList();
    VOTERS.forEach(it -> start(it, disks.get(it)));

    for (int voter : VOTERS) {
      cluster.crash(voter);
      disks.get(voter).powerCut(cluster.random);
    }

    assertThat(disks).noneMatch(it -> it.exists(FirstStartMark.NAME));
  }

  @Test
  void a_mark_that_cannot_be_deleted_does_not_count() {
    for (int voter : VOTERS) {
      var disk = new SimFolder().markFirstStart();
      disk.failAfter(0);
      start(voter, disk);
      disk.failAfter(Long.MAX_VALUE);
    }

    assertThat(timeUntilAnyVoterHolds()).isGreaterThan(SILENCE);
  }

  @Test
  void a_mark_that_is_put_back_beside_a_log_does_not_count() {
    VOTERS.forEach(it -> start(it, new SimFolder().markFirstStart()));
    own(0, NAME);

    VOTERS.forEach(it -> start(it, cluster.nodes.get(it).disk.markFirstStart()));

    assertThat(timeUntilAnyVoterHolds()).isGreaterThan(SILENCE);
  }

  @Test
  void a_mark_that_is_put_back_on_a_new_disk_does_not_count_beside_running_voters() {
    VOTERS.forEach(it -> start(it, new SimFolder().markFirstStart()));
    own(0, NAME);

    start(2, new SimFolder().markFirstStart());

    assertThat(timeUntilHolds(List.of(2))).isGreaterThan(SILENCE);
  }

  @Test
  void two_marked_voters_stay_silent_without_the_third_which_may_know_an_owner() {
    cluster.crash(2);

    List.of(0, 1).forEach(it -> start(it, new SimFolder().markFirstStart()));

    assertThat(timeUntilAnyVoterHolds()).isGreaterThan(SILENCE);
  }

  private void start(int voter, SimFolder disk) {
    cluster.restart(voter, cluster.nodes.get(voter).voters, disk);
  }

  private Duration timeUntilAnyVoterHolds() {
    return timeUntilHolds(VOTERS);
  }

  private Duration timeUntilHolds(List<Integer> nodes) {
    return simulation.runUntil(
        "the quorum",
        LIMIT,
        () -> nodes.stream().anyMatch(it -> cluster.nodes.get(it).status.isHeld()));
  }

  private Candidate own(int node, ProcessName name) {
    var _ = timeUntilHolds(List.of(node));
    simulation.runFor(Duration.ofMillis(1));
    Candidate candidate = cluster.nodes.get(node).register(name, new Mode.Unique());
    simulation.runUntil("an owner", LIMIT, candidate::isOwner);
    return candidate;
  }
}
