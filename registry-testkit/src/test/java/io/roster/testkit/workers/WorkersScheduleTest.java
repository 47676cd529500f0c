package io.roster.testkit.workers;

import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.FaultSchedule.Fault;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.workers.WorkersSim.Plan;
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates one cluster per seed; {@code -Dsim.seed=42} repeats a run. */
@Tag("slow")
class WorkersScheduleTest {

  /** These faults never overlap, because the store needs time to restore its copies. */
  private static final List<SimFault> HEAVY =
      List.of(
          SimFault.LEAVE,
          SimFault.PAUSE,
          SimFault.PAUSE,
          SimFault.CRASH,
          SimFault.KILL,
          SimFault.SPLIT,
          SimFault.CUT,
          SimFault.REVERT,
          SimFault.LOSE);

  private static final List<SimFault> LIGHT =
      List.of(
          SimFault.MOVE,
          SimFault.MOVE,
          SimFault.MOVE,
          SimFault.FLAKY,
          SimFault.FORGET,
          SimFault.PAUSE,
          SimFault.RESTART);

  private static final int LAST_MILLIS = 25_000;

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void acknowledged_entries_survive_all_faults_and_every_worker_runs_once_in_the_end(long seed) {

    var random = new SplittableRandom(seed);
    var faults = new ArrayList<Fault<SimFault>>();
    boolean hasOnlyMoves = seed % 10 == 0;
    for (int at = random.nextInt(3_000); at < LAST_MILLIS && !hasOnlyMoves; ) {
      Fault<SimFault> fault = heavy(random, at);
      faults.add(fault);
      if (fault.kind() == SimFault.REVERT && seed % 2 == 1) {
        // The worker moves before it learns of the lost write.
        faults.add(new Fault<>(SimFault.MOVE, at + 1, 0, fault.which(), fault.other()));
      }
      at += fault.forMillis() + 4_000 + random.nextInt(3_000);
    }
    for (int at = random.nextInt(3_000); at < LAST_MILLIS; at += random.nextInt(6_000)) {
      SimFault kind = hasOnlyMoves ? SimFault.MOVE : LIGHT.get(random.nextInt(LIGHT.size()));
      faults.add(
          new Fault<>(kind, at, 1 + random.nextInt(1_500), random.nextInt(60), random.nextInt(60)));
    }
    Durability durability =
        switch ((int) (seed % 7)) {
          case 0 -> new Durability.Interval(Duration.ofMillis(500));
          case 1 -> seed % 2 == 0 ? new Durability.OnMove() : new Durability.Never();
          default -> new Durability.EachAnswer();
        };
    if (seed % 14 == 0) {
      faults.removeIf(fault -> fault.kind().mayDelayWrites());
    }
    Optional<Duration> idleTimeout =
        Optional.of(Duration.ofMillis(150 + seed * 37 % 1_200)).filter(_ -> seed % 3 == 1);
    var plan =
        new Plan(
            3 + random.nextInt(3),
            1 + random.nextInt(2),
            durability,
            idleTimeout,
            random.nextBoolean());

    new FaultSchedule<>(faults)
        .check(seed, (simulation, schedule) -> new WorkersSim(simulation, plan, schedule).run());
  }

  private static Fault<SimFault> heavy(SplittableRandom random, int atMillis) {
    SimFault kind = HEAVY.get(random.nextInt(HEAVY.size()));
    int forMillis =
        switch (kind) {
          case PAUSE -> 100 + (int) Math.pow(random.nextInt(173), 2);
          case CRASH, LEAVE, SPLIT, CUT -> 500 + random.nextInt(10_000);
          case MOVE, RESTART, KILL, FLAKY, REVERT, LOSE, FORGET -> 0;
        };
    return new Fault<>(kind, atMillis, forMillis, random.nextInt(60), random.nextInt(60));
  }
}
