package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.StoredName;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random operations and faults. {@code -Dsim.seed=42} repeats one run. */
class NamesScheduleTest {
  private static final List<ProcessName> NAMES =
      Stream.of("n1", "n2", "n3", "n4", "n5", "n6").map(ProcessName::new).toList();
  private static final List<Resolver> RESOLVERS =
      List.of(
          Resolver.KEEP_OLDER,
          Resolver.KEEP_NEWER,
          Resolver.KEEP_NONE,
          Resolver.priority("weight"));

  private enum Step {
    REGISTER,
    REPLACE,
    TRANSFER,
    UPDATE,
    KILL,
    UNREGISTER,
    SPLIT,
    HEAL,
    CRASH,
    PAUSE
  }

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void after_the_last_heal_every_node_arbiter_and_process_agree(long seed) {
    var steps = new ArrayList<>(List.of(Step.values()));
    steps.addAll(List.of(Step.REGISTER, Step.REGISTER, Step.REGISTER, Step.UPDATE, Step.KILL));
    FaultSchedule.random(
            new SplittableRandom(seed),
            steps,
            Duration.ofSeconds(18),
            Duration.ofMillis(400),
            Duration.ofSeconds(6))
        .check(seed, NamesScheduleTest::run);
  }

  private static void run(Simulation simulation, FaultSchedule<Step> schedule) {
    var random = simulation.fork();
    var resolver = RESOLVERS.get(random.nextInt(RESOLVERS.size()));
    var cluster = new NamesSim(simulation, _ -> resolver, "a", "b", "c", "d", "e");
    cluster.lossRate = random.nextInt(3) * 0.02;
    cluster.store.unavailableRate = random.nextInt(3) * 0.025;
    cluster.store.lostReplyRate = cluster.store.unavailableRate;
    cluster.runFor(1_000);

    schedule.run(simulation, step -> inject(cluster, step));
    cluster.heal();
    cluster.lossRate = 0;
    cluster.store.unavailableRate = 0;
    cluster.store.lostReplyRate = 0;
    cluster.runFor(75_000);

    NAMES.forEach(name -> check(cluster, name));
    for (var node : cluster.nodes()) {
      assertThat(node.table.isIdle()).as("%s is idle", node.id).isTrue();
      assertThat(node.losers).noneMatch(node.alive::contains);
    }
  }

  private static Runnable inject(NamesSim cluster, FaultSchedule.Fault<Step> step) {
    var node = step.target(cluster.nodes());
    var name = step.otherTarget(NAMES);
    var owner = Optional.ofNullable(node.published.get(name)).map(Claim::owner);
    switch (step.kind()) {
      case REGISTER -> node.register(name, node.spawn());
      case REPLACE -> node.register(name, node.spawn(), new NamesInput.Mode.Replace());
      case TRANSFER ->
          owner.ifPresent(
              from -> node.register(name, node.spawn(), new NamesInput.Mode.Transfer(from)));
      case UPDATE ->
          node.granted.forEach(
              (pid, own) -> node.update(own, pid, Map.of("weight", "" + step.other())));
      case KILL -> {
        if (!node.alive.isEmpty()) {
          node.kill(step.otherTarget(List.copyOf(node.alive)));
        }
      }
      case UNREGISTER -> owner.ifPresent(pid -> node.unregister(name, pid));
      case SPLIT -> cluster.split(List.of(node.name(), step.otherTarget(cluster.nodes()).name()));
      case HEAL -> cluster.heal();
      case CRASH -> {
        if (node.isUp()) {
          cluster.crash(node.name());
          return () -> cluster.start(node.name(), node.id.incarnation() + 1);
        }
      }
      case PAUSE -> {
        node.scheduler.pause();
        return node.scheduler::resume;
      }
    }
    return () -> {};
  }

  private static void check(NamesSim cluster, ProcessName name) {
    var claim = cluster.on("a").published.get(name);
    for (var node : cluster.nodes()) {
      assertThat(node.published.get(name)).as("%s on %s", name, node.id).isEqualTo(claim);
    }
    assertThat(cluster.store.read("a", name).filter(StoredName::isHeld))
        .isEqualTo(Optional.ofNullable(claim).map(StoredName.Held::new));
    if (claim != null) {
      assertThat(cluster.on(claim.owner().node().name().value()).alive).contains(claim.owner());
    }
  }
}
