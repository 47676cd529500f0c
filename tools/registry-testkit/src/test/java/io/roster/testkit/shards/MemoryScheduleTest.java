package io.roster.testkit.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.testkit.shards.ShardsSim.Kind;
import io.roster.testkit.shards.ShardsSim.Plan;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates one cluster with the memory store per seed; {@code -Dsim.seed=42} repeats a run. */
@Tag("slow")
class MemoryScheduleTest {

  private static final Duration PERIOD = Duration.ofMillis(2_500);
  private static final Duration LENGTH_MAX = Duration.ofSeconds(4);
  private static final Set<Kind> KILLS = Set.of(Kind.KILL, Kind.KILL_PROCESS);

  /** Every second fault is a split. */
  private static final List<Kind> KINDS =
      Stream.of(Kind.values())
          .filter(kind -> kind != Kind.KILL_ALL)
          .flatMap(kind -> Stream.of(kind, Kind.SPLIT))
          .toList();

  /** The workers that nobody stops. */
  private static final List<ProcessName> LASTING =
      ShardsSim.WORKERS.subList(0, ShardsSim.WORKERS.size() - 1);

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void no_acknowledged_write_is_missing_and_no_lost_state_starts_empty(long seed) {
    var random = new SplittableRandom(seed);
    var plan = new Plan(2 + random.nextInt(3), seed % 7 != 0, true);
    FaultSchedule.random(random, KINDS, PERIOD, Duration.ofMillis(1_400), LENGTH_MAX)
        .check(
            seed,
            (simulation, schedule) -> {
              var world = new ShardsSim(simulation, plan);
              String first = writeFirstEntries(world);
              world.startCalling();
              schedule.run(simulation, world::inject);
              world.stopCalling();
              simulation.runFor(Duration.ofSeconds(2));
              world.awaitCalm();

              assertThat(world.readAll(world.nodes()))
                  .allMatch(read -> read.isAnswered || isLost(world, read));
              simulation.runFor(Duration.ofSeconds(1));
              boolean keepsAll = plan.holdsAnswers() || KILLS.stream().noneMatch(schedule::has);
              for (ProcessName worker : LASTING) {
                checkReplies(world, worker, first.charAt(LASTING.indexOf(worker)));
                if (keepsAll && !world.lost(worker)) {
                  checkStored(world, worker);
                }
              }
            });
  }

  /** Returns the entry of each lasting worker, which all nodes have in their copies. */
  private static String writeFirstEntries(ShardsSim world) {
    LASTING.forEach(worker -> world.write(world.nodes().getFirst(), worker));
    world.simulation.runFor(Duration.ofMillis(1_500));
    assertThat(world.sent).allMatch(call -> call.isAnswered);
    world.nodes().forEach(node -> node.memory().survey());
    return world.sent.stream()
        .map(call -> String.valueOf(call.entry))
        .collect(Collectors.joining());
  }

  private static boolean isLost(ShardsSim world, SimEnvelope read) {
    return world.lost(read.worker()) && Activation.unreachable(read.worker()).equals(read.failure);
  }

  private static void checkReplies(ShardsSim world, ProcessName worker, char first) {
    String refused =
        envelopes(world, worker)
            .filter(it -> it.failure != null && it.isCall)
            .map(it -> String.valueOf(it.entry))
            .collect(Collectors.joining());
    for (SimEnvelope envelope : envelopes(world, worker).filter(it -> it.isAnswered).toList()) {
      assertThat(entries(envelope.reply))
          .as("the reply to %s", envelope)
          .contains((int) first)
          .doesNotHaveDuplicates()
          .noneMatch(entry -> refused.indexOf(entry) >= 0);
    }
  }

  private static void checkStored(ShardsSim world, ProcessName worker) {
    var load = new WorkerStore.Load(Ownership.unopened(ShardsSim.shardOf(worker)), worker, true);
    Row row = world.nodes().getFirst().query(store -> store.load(List.of(load)).getFirst());
    String stored =
        row.kept().stream()
            .map(it -> SimWorker.entriesOf(it.state()))
            .reduce(SimWorker.entriesOf(row.state().orElseThrow()), String::concat);
    assertThat(entries(stored))
        .as("the states of %s", worker)
        .containsAll(
            envelopes(world, worker).flatMap(it -> entries(it.reply).stream()).distinct().toList());
  }

  private static Stream<SimEnvelope> envelopes(ShardsSim world, ProcessName worker) {
    return world.sent.stream()
        .filter(it -> it.worker().equals(worker) && it.kind() == ShardEnvelope.Kind.MESSAGE);
  }

  private static List<Integer> entries(String state) {
    return state.chars().boxed().toList();
  }
}
