package io.roster.testkit.shards;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.shards.ShardsSim.Kind;
import io.roster.testkit.shards.ShardsSim.Plan;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates one cluster with a database per seed; {@code -Dsim.seed=42} repeats a run. */
@Tag("slow")
class ShardsScheduleTest {

  private static final Duration PERIOD = Duration.ofMillis(2_500);
  private static final Duration LENGTH_MAX = Duration.ofSeconds(4);

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  /** The {@link Ledger} checks each write and each reply as it happens. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void each_worker_has_one_history_and_answers_in_the_end(long seed) {
    var random = new SplittableRandom(seed);
    boolean hasOnlyMoves = seed % 4 == 0;
    List<Kind> kinds =
        hasOnlyMoves
            ? List.of(Kind.DRAIN, Kind.DRAIN, Kind.JOIN)
            : List.copyOf(EnumSet.complementOf(EnumSet.of(Kind.LOSE)));
    var plan = new Plan(2 + random.nextInt(3), seed % 7 != 0);
    FaultSchedule.random(random, kinds, PERIOD, Duration.ofMillis(1_400), LENGTH_MAX)
        .check(
            seed,
            (simulation, schedule) -> {
              var world = new ShardsSim(simulation, plan);
              world.startCalling();
              schedule.run(simulation, world::inject);
              world.stopCalling();
              simulation.runFor(Duration.ofMillis(schedule.has(Kind.STORE_FLAKY) ? 1_500 : 100));
              world.awaitCalm();
              assertThat(world.readAll(world.nodes())).allMatch(read -> read.isAnswered);
              if (hasOnlyMoves && plan.holdsAnswers()) {
                assertNothingIsLostOrReordered(world);
              }
            });
  }

  private static void assertNothingIsLostOrReordered(ShardsSim world) {
    var last = new HashMap<List<Object>, Integer>();
    for (SimEnvelope envelope : world.sent) {
      boolean isNewNode = envelope.sender.id.incarnation() > world.plan.nodes();
      if (envelope.entry == SimEnvelope.READ
          || envelope.worker().equals(ShardsSim.WORKERS.getLast())
          || (isNewNode && envelope.failure != null)) {
        continue;
      }
      int position = world.ledger.of(envelope.worker()).entries().indexOf(envelope.entry);
      Integer before = last.put(List.of(envelope.sender, envelope.worker()), position);
      if (position <= requireNonNullElse(before, -1)) {
        throw new AssertionError(
            "expected " + envelope + " behind its sender's last, got: position " + position);
      }
    }
  }
}
