package io.roster.testkit.workers;

import io.roster.node.fleet.Durability;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.workers.SimFault.Kind;
import io.roster.testkit.workers.WorkersSim.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whole clusters of workers, from one seed each; {@code -Dsim.seed=42} runs one again. */
class WorkersScheduleTest {

  /** Faults after which copies must be made before the next of them. */
  private static final List<Kind> HEAVY =
      List.of(
          Kind.LEAVE,
          Kind.PAUSE,
          Kind.PAUSE,
          Kind.CRASH,
          Kind.KILL,
          Kind.SPLIT,
          Kind.CUT,
          Kind.REVERT,
          Kind.LOSE);

  private static final List<Kind> LIGHT =
      List.of(Kind.MOVE, Kind.MOVE, Kind.MOVE, Kind.TROUBLE, Kind.FORGET, Kind.PAUSE, Kind.RESTART);

  private static final int LAST_MILLIS = 25_000;

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void acknowledged_entries_survive_all_faults_and_every_worker_runs_once_in_the_end(long seed) {
    Plan plan = plan(seed);
    if (fails(seed, plan)) {
      new WorkersSim(seed, shortened(seed, plan), true).run();
    }
  }

  private static boolean fails(long seed, Plan plan) {
    try {
      new WorkersSim(seed, plan, false).run();
      return false;
    } catch (AssertionError _) {
      return true;
    }
  }

  /** The plan without the faults that the failure does not need. */
  private static Plan shortened(long seed, Plan plan) {
    Plan shortest = plan;
    for (SimFault fault : plan.faults()) {
      var fewer = new ArrayList<>(shortest.faults());
      fewer.remove(fault);
      var shorter =
          new Plan(plan.nodes(), plan.workers(), plan.durability(), plan.canMerge(), fewer);
      shortest = fails(seed, shorter) ? shorter : shortest;
    }
    return shortest;
  }

  private static Plan plan(long seed) {
    var random = new SplittableRandom(seed);
    var faults = new ArrayList<SimFault>();
    boolean isCalm = seed % 10 == 0;
    for (int at = random.nextInt(3_000); at < LAST_MILLIS && !isCalm; ) {
      SimFault fault = heavy(random, at);
      faults.add(fault);
      at += fault.forMillis() + 4_000 + random.nextInt(3_000);
    }
    for (int at = random.nextInt(3_000); at < LAST_MILLIS; at += random.nextInt(6_000)) {
      Kind kind = isCalm ? Kind.MOVE : LIGHT.get(random.nextInt(LIGHT.size()));
      faults.add(
          new SimFault(
              kind, at, 1 + random.nextInt(1_500), random.nextInt(60), random.nextInt(60)));
    }
    Durability durability =
        switch ((int) (seed % 7)) {
          case 0 -> new Durability.Interval(Duration.ofMillis(500));
          case 1 -> seed % 2 == 0 ? new Durability.OnMove() : new Durability.Never();
          default -> new Durability.EachAnswer();
        };
    if (seed % 14 == 0) {
      faults.removeIf(fault -> !fault.kind().isPlain());
    }
    return new Plan(
        3 + random.nextInt(3), 1 + random.nextInt(2), durability, random.nextBoolean(), faults);
  }

  private static SimFault heavy(SplittableRandom random, int atMillis) {
    Kind kind = HEAVY.get(random.nextInt(HEAVY.size()));
    int forMillis =
        switch (kind) {
          case PAUSE -> 100 + (int) Math.pow(random.nextInt(173), 2);
          case CRASH, LEAVE, SPLIT, CUT -> 500 + random.nextInt(10_000);
          case MOVE, RESTART, KILL, TROUBLE, REVERT, LOSE, FORGET -> 0;
        };
    return new SimFault(kind, atMillis, forMillis, random.nextInt(60), random.nextInt(60));
  }
}
