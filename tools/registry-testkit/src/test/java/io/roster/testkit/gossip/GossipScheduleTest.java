package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Under random faults, the invariants hold at each step and all views converge afterwards.
 *
 * <p>Clock drift is not simulated, nor is input that never reaches the machine: {@code
 * EnvelopeTest}, {@code HostileInputIT} and {@code HostileMemberIT} cover that input.
 */
@Tag("slow")
class GossipScheduleTest {

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void all_views_converge_after_random_faults(long seed) {
    RandomFaults.schedule(seed).check(seed, GossipScheduleTest::run);
  }

  @Test
  void twenty_schedules_cover_every_kind_of_fault() {
    var done = EnumSet.noneOf(FaultKind.class);
    for (long seed = 1; seed <= 20; seed++) {
      done.addAll(run(new Simulation(seed), RandomFaults.schedule(seed)));
    }

    assertThat(done).containsExactly(FaultKind.values());
  }

  private static Set<FaultKind> run(Simulation simulation, FaultSchedule<FaultKind> schedule) {
    var cluster = new GossipSim(simulation, LinkQuality.lan(), GossipOptions.lan());
    cluster.observe(new GossipInvariants(cluster));
    int nodes = simulation.random().nextInt(2, 9);
    GossipSteps.startCold(cluster, nodes, nodes);
    var faults = new RandomFaults(cluster);

    faults.run(schedule);
    faults.repair();

    cluster.calm();
    GossipSteps.converge(cluster, Duration.ofSeconds(40));
    return faults.done().keySet();
  }
}
