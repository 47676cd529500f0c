package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.internal.NamesInput;
import io.roster.testkit.raft.LoggedFailures;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The healthy nodes serve in time while the faults of the others last. {@code -Dsim.seed=42}
 * repeats one run.
 */
@ExtendWith(LoggedFailures.class)
class ProgressScheduleTest {
  private record Shape(int nodes, int voters, int sick) {}

  /** Their number has no factor in common with that of the sicknesses, so seeds try all pairs. */
  private static final List<Shape> SHAPES =
      List.of(
          new Shape(3, 3, 1),
          new Shape(3, 0, 1),
          new Shape(4, 3, 1),
          new Shape(5, 5, 2),
          new Shape(4, 0, 1),
          new Shape(5, 3, 1));

  private static final List<Sickness> SICKNESSES = List.of(Sickness.values());

  static LongStream seeds() {
    return SeedRange.seeds(SHAPES.size() * SICKNESSES.size());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("slow")
  void ten_seconds_into_a_lasting_fault_99_percent_of_requests_take_under_a_second(long seed) {
    check(
        seed,
        run -> {
          var random = new SplittableRandom(seed);
          var faults = new ArrayList<String>();
          for (LanHost host : run.sick) {
            long kind = faults.isEmpty() ? seed : random.nextLong();
            Sickness sickness = SICKNESSES.get(Math.floorMod(kind, SICKNESSES.size()));
            run.checker.hasStalledLinks |= sickness != Sickness.PAUSES;
            faults.add(host + " " + sickness.begin(host, random));
          }
          run.cluster.simulation.note("---- " + faults);
          run.operateFor(Duration.ofSeconds(10));
          // Some runs outlast the first times for which a node is set aside.
          int requests = seed % 49 == 0 ? 2_500 : 1_000;
          run.timeWhile(() -> run.users.requests < requests);

          run.checkUnharmed();
          assertThat(run.users.late)
              .as("late among %d requests in %s, where %s", run.users.requests, run.shape, faults)
              .hasSizeLessThanOrEqualTo(requests / 100);
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void after_a_crash_no_request_for_other_names_takes_a_second(long seed) {
    check(
        seed,
        run -> {
          run.cluster.after(300, run.sick.getFirst()::kill);
          run.timeFor(Duration.ofSeconds(6));

          run.checkUnharmed();
          assertThat(run.users.late).as("late in %s", run.shape).isEmpty();
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("shapes")
  @Tag("slow")
  void a_node_in_a_far_region_stays_in_service_and_makes_no_request_late(long seed) {
    new FaultSchedule<>(List.of())
        .check(
            seed,
            (simulation, _) -> {
              var run = new Run(simulation, 100);
              run.timeFor(Duration.ofSeconds(12));

              run.checkUnharmed();
              assertThat(run.cluster.hosts).allMatch(it -> it.health.diagnosis.aside().isEmpty());
              assertThat(run.users.late).hasSizeLessThanOrEqualTo(run.users.requests / 100);
            });
  }

  static LongStream shapes() {
    return SeedRange.seeds(SHAPES.size());
  }

  private static void check(long seed, Consumer<Run> test) {
    new FaultSchedule<>(List.of())
        .check(seed, (simulation, _) -> test.accept(new Run(simulation, 0)));
  }

  private static final class Run {
    final Shape shape;
    final LanSim cluster;
    final List<LanHost> sick;
    final TimedUsers users;
    final LeaseChecker checker;
    private final List<SimQuorumNode> healthy;

    private int names;

    Run(Simulation simulation, int distanceMillis) {
      shape = SHAPES.get(Math.floorMod(simulation.seed(), SHAPES.size()));
      cluster = new LanSim(simulation, shape.nodes, shape.voters, ProtocolLimits.USUAL);
      cluster.failOnLoggedExceptions();
      var hosts = new ArrayList<>(cluster.hosts);
      Collections.shuffle(hosts, cluster.random);
      sick = hosts.subList(0, shape.sick);
      sick.getFirst().delayMillis = distanceMillis;
      healthy = hosts.stream().skip(shape.sick).map(it -> it.node).toList();
      simulation.runFor(Duration.ofMillis(shape.voters == 0 ? 500 : 5_500));

      checker = new LeaseChecker(cluster);
      var roaming = new SimHolder(cluster, checker, "roaming");
      checker.bystanders.add(roaming);
      if (shape.voters == 0) {
        // Without a quorum, a rival on a sick node can cause a conflict.
        checker.entries = healthy.stream().map(it -> SimCluster.index(it.id)).toList();
      } else {
        cluster.every(200, checker::checkNoFalseAbsence);
      }
      users = new TimedUsers(cluster, checker, healthy);
      checker.checkNoGaps(healthy::contains);
      simulation.runFor(Duration.ofMillis(100));
      roaming.acquire(roaming.id, 0);
      operateFor(Duration.ofSeconds(2));
    }

    private BooleanSupplier lasts(Duration time) {
      long endNanos = cluster.simulation.nowNanos() + time.toNanos();
      return () -> cluster.simulation.nowNanos() < endNanos;
    }

    void operateFor(Duration time) {
      operateWhile(lasts(time));
    }

    private void operateWhile(BooleanSupplier condition) {
      while (condition.getAsBoolean()) {
        users.operate();
        switch (cluster.random.nextInt(6)) {
          case 0 ->
              cluster
                  .any(sick)
                  .node
                  .register(new ProcessName("sick/" + ++names), new NamesInput.Mode.Unique());
          case 1, 2, 3 -> checker.operate(node -> shape.voters > 0 || healthy.contains(node));
          default -> {}
        }
        cluster.simulation.runFor(
            Duration.ofMillis(cluster.random.nextInt(users.isTiming ? 180 : 400)));
      }
    }

    void timeFor(Duration time) {
      timeWhile(lasts(time));
    }

    void timeWhile(BooleanSupplier condition) {
      users.isTiming = true;
      operateWhile(condition);
      users.isTiming = false;
      cluster.simulation.runFor(Duration.ofSeconds(1));
    }

    void checkUnharmed() {
      checker.checkNoneLost();
      assertThat(checker.bystanders).allMatch(SimHolder::isAlive);
      var sickNames = sick.stream().map(it -> it.node.id.name()).toList();
      for (SimQuorumNode node : healthy) {
        assertThat(cluster.host(node.id.name()).health.blamed)
            .as("blamed by %s", node.id)
            .isSubsetOf(sickNames);
      }
    }
  }
}
