package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.raft.LoggedFailures;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leases of clients under random faults. {@code -Dsim.seed=42} repeats one run. */
@ExtendWith(LoggedFailures.class)
class LeasesScheduleTest {
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);

  /** A pause, a split or a crash lasts up to one and a half times to live. */
  private static final int FAULT_MILLIS_MAX = 15_000;

  /** Covers the silence of a restarted voter. */
  private static final int CALM_MILLIS = 7_000;

  private record Shape(int nodes, int voters) {}

  private static final List<Shape> SHAPES =
      List.of(new Shape(3, 3), new Shape(3, 0), new Shape(5, 5), new Shape(4, 3), new Shape(4, 0));

  private enum Fault {
    CRASH,
    PAUSE,
    LEAVE,
    /** It cuts off a minority. */
    SPLIT,
    BROKEN_LINK,
    ONE_WAY_CUT,
    SLOW_LINK,
    STALL_NAMES,
    /** Some nodes set a healthy one aside. */
    BLAME,
    STALL_VOTER,
    POWER_CUT,
    /** All nodes lose power or stop. */
    OUTAGE
  }

  static LongStream seeds() {
    return SeedRange.seeds(40);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_healthy_holder_keeps_its_lease_and_watchers_see_no_gap(long seed) {
    // Restarts in turn move each lease often.
    var schedule = seed % 4 == 1 ? restarts(seed, 5) : oneByOne(seed);
    schedule.check(seed, LeasesScheduleTest::runOneByOne);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {0, 2, 3})
  void holders_keep_their_leases_when_the_views_of_a_diverged_leader_are_replaced(long seed) {
    // This fault is never injected. It only keeps the holders busy for that long.
    var busy =
        new FaultSchedule<>(List.of(new FaultSchedule.Fault<>(Fault.BLAME, 35_000, 1, 0, 0)));
    var simulation = new Simulation(seed, false);
    var run = new Run(simulation, busy);
    simulation.runFor(Duration.ofSeconds(2));
    int wrong = run.cluster.leader();

    run.cluster.diverging.add(run.cluster.nodes.get(wrong).id);
    simulation.runFor(Duration.ofSeconds(35));

    assertThat(run.cluster.leader()).isNotEqualTo(wrong);
    run.finish();
    run.checker.checkNoneLost();
  }

  private static FaultSchedule<Fault> oneByOne(long seed) {
    var random = new SplittableRandom(seed);
    // The first three kinds fail one node.
    int kinds = shape(seed).voters == 0 ? 3 : 4;
    var faults = new ArrayList<FaultSchedule.Fault<Fault>>();
    for (int at = 2_000; faults.size() < 3; at += faults.getLast().forMillis() + CALM_MILLIS) {
      Fault kind = Fault.values()[random.nextInt(kinds)];
      faults.add(
          new FaultSchedule.Fault<>(
              kind,
              at,
              1 + random.nextInt(FAULT_MILLIS_MAX),
              random.nextInt(100),
              random.nextInt(100)));
    }
    return new FaultSchedule<>(faults);
  }

  private static FaultSchedule<Fault> restarts(long seed, int count) {
    int period = 1_000 + (shape(seed).voters == 0 ? 3_000 : CALM_MILLIS);
    return new FaultSchedule<>(
        IntStream.range(0, count)
            .mapToObj(
                it -> new FaultSchedule.Fault<>(Fault.LEAVE, 2_000 + it * period, 1_000, it, 0))
            .toList());
  }

  private static void runOneByOne(Simulation simulation, FaultSchedule<Fault> schedule) {
    var run = new Run(simulation, schedule);
    run.checker.checkNoGaps(run::isHealthy);
    if (run.shape.voters > 0) {
      run.cluster.every(200, run.checker::checkNoFalseAbsence);
    }

    schedule.run(simulation, run::inject);
    run.finish();

    run.checker.checkNoneLost();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void holders_never_overlap_with_a_quorum_and_every_heal_leaves_one_host(long seed) {
    overlapping(seed).check(seed, LeasesScheduleTest::runTogether);
  }

  private static FaultSchedule<Fault> overlapping(long seed) {
    var kinds = List.of(Fault.values());
    return FaultSchedule.random(
        new SplittableRandom(seed),
        shape(seed).voters > 0 ? kinds : kinds.subList(0, kinds.indexOf(Fault.STALL_VOTER)),
        Duration.ofSeconds(20),
        Duration.ofSeconds(5),
        Duration.ofMillis(FAULT_MILLIS_MAX));
  }

  private static void runTogether(Simulation simulation, FaultSchedule<Fault> schedule) {
    var run = new Run(simulation, schedule);
    run.checker.isExclusive = run.shape.voters > 0;
    // Without voters, only a minority stops, and returns when it reaches the rest.
    var restarts = new ArrayList<Runnable>();

    schedule.run(
        simulation,
        fault -> {
          if (run.shape.voters > 0
              || (fault.kind() != Fault.CRASH && fault.kind() != Fault.LEAVE)) {
            return run.inject(fault);
          }
          if (restarts.size() < (run.shape.nodes - 1) / 2) {
            restarts.add(run.inject(fault));
          }
          return () -> {};
        });
    simulation.runFor(Duration.ofSeconds(4));
    restarts.forEach(Runnable::run);

    run.finish();
  }

  private static Shape shape(long seed) {
    return SHAPES.get(Math.floorMod(seed, SHAPES.size()));
  }

  private static final class Run {
    final Shape shape;
    final QuorumSim cluster;
    final LeaseChecker checker;
    private final Simulation simulation;

    /** For each node, from when its lookups count again. */
    private final long[] healthyNanos;

    Run(Simulation simulation, FaultSchedule<Fault> schedule) {
      this.simulation = simulation;
      long seed = simulation.seed();
      shape = shape(seed);
      cluster =
          new QuorumSim(simulation, shape.nodes, _ -> shape.voters, SimCluster.limitsOf(seed));
      cluster.failOnLoggedExceptions();
      cluster.isStoreShared = true;
      checker = new LeaseChecker(cluster);
      checker.hasManyNames = cluster.random.nextBoolean();
      healthyNanos = new long[shape.nodes];
      simulation.runFor(Duration.ofMillis(shape.voters == 0 ? 500 : 5_500));
      int endMillis =
          schedule.faults().stream().mapToInt(it -> it.atMillis() + it.forMillis()).max().orElse(0);
      for (int at = 0; at < endMillis + 1_000; at += cluster.random.nextInt(200)) {
        // Without a quorum, the processes of a paused node can still cause a conflict.
        boolean isCalm = !isJustBeforeFault(schedule, at);
        cluster.after(
            at, () -> checker.operate(node -> shape.voters > 0 || (isCalm && isHealthy(node))));
      }
    }

    private static boolean isJustBeforeFault(FaultSchedule<Fault> schedule, int millis) {
      return schedule.faults().stream()
          .anyMatch(it -> millis <= it.atMillis() && it.atMillis() < millis + 50);
    }

    boolean isHealthy(SimQuorumNode node) {
      return simulation.nowNanos() >= healthyNanos[QuorumSim.index(node.id)];
    }

    Runnable inject(FaultSchedule.Fault<Fault> fault) {
      int one = fault.which() % shape.nodes;
      int other = (one + 1 + fault.other() % (shape.nodes - 1)) % shape.nodes;
      SimQuorumNode node = cluster.nodes.get(one);
      List<Integer> affected =
          fault.kind() == Fault.SPLIT && shape.nodes == 5 ? List.of(one, other) : List.of(one);
      long backNanos =
          simulation.nowNanos() + Duration.ofMillis(fault.forMillis() + 3_000L).toNanos();
      affected.forEach(index -> healthyNanos[index] = backNanos);
      return switch (fault.kind()) {
        case CRASH -> {
          cluster.crash(one);
          yield () -> cluster.restart(one);
        }
        case LEAVE -> cluster.stop(List.of(node));
        case STALL_VOTER -> node.stallVoter();
        case POWER_CUT -> cluster.cutPower(List.of(node, cluster.nodes.get(other)));
        case OUTAGE ->
            fault.other() % 2 == 0 ? cluster.cutPower(cluster.nodes) : cluster.stop(cluster.nodes);
        case PAUSE -> cluster.freeze(one);
        case SPLIT ->
            cluster.split(
                IntStream.range(0, shape.nodes)
                    .mapToObj(it -> affected.contains(it) ? 1 : 0)
                    .toList());
        case BROKEN_LINK -> {
          var repairs = List.of(cluster.cut(one, other), cluster.cut(other, one));
          yield () -> repairs.forEach(Runnable::run);
        }
        case ONE_WAY_CUT -> cluster.cut(one, other);
        case SLOW_LINK -> cluster.delay(one, other, fault.other() % 3_000);
        case STALL_NAMES -> node.stallNames();
        case BLAME -> {
          cluster.nodes.stream()
              .filter(_ -> cluster.random.nextInt(4) > 0)
              .forEach(it -> it.setAside(Set.of(node.id.name())));
          yield () -> cluster.nodes.forEach(it -> it.setAside(Set.of()));
        }
      };
    }

    void finish() {
      simulation.runFor(Duration.ofSeconds(2));
      if (!checker.isExclusive) {
        simulation.runFor(Duration.ofSeconds(10));
        checker.repeatReleases();
      }
      settle("showing exactly the names of the live holders");
      checker.isExclusive = true;
      checker.holders.stream()
          .filter(it -> it.endedNanos != Long.MAX_VALUE)
          .forEach(SimHolder::probe);
      checker.holders.forEach(SimHolder::close);
      settle("without leases");
      simulation.runUntil(
          "without pending requests",
          RECOVERY_MAX,
          () -> cluster.nodes.stream().allMatch(it -> it.clients.pendingCount() == 0));
    }

    private void settle(String goal) {
      for (long tries = RECOVERY_MAX.toSeconds(); !checker.isSettled(); tries--) {
        if (tries == 0) {
          throw simulation.failure("still not " + goal + ": " + checker, null);
        }
        simulation.runFor(Duration.ofSeconds(1));
      }
    }
  }
}
