package io.roster.testkit.quorum;

import static com.google.common.collect.ImmutableSet.toImmutableSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.raft.LoggedFailures;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Registrations under random faults. {@code -Dsim.seed=42} repeats one run. */
@ExtendWith(LoggedFailures.class)
class QuorumScheduleTest {
  private static final List<ProcessName> NAMES =
      Stream.of("n1", "n2", Claim.LOCK_PREFIX + "l").map(ProcessName::new).toList();
  private static final Duration FAULTS_BEGIN_WITHIN = Duration.ofSeconds(10);
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(30);

  /**
   * A cluster and its usual split. If {@code isAdding}, every other node wishes for one more voter.
   */
  private record Shape(int voters, boolean isAdding, List<Integer> sides) {}

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(3, false, List.of(0, 0, 1)),
          new Shape(5, false, List.of(0, 0, 0, 1, 1)),
          new Shape(4, false, List.of(0, 0, 1, 1)),
          new Shape(5, false, List.of(0, 0, 1, 1, 2)),
          new Shape(3, false, List.of(0, 0, 1, 1)),
          new Shape(3, false, List.of(0, 0, 0, 1, 1)),
          new Shape(3, true, List.of(0, 0, 1, 1)));

  enum Fault {
    SPLIT,
    FLAP,
    BROKEN_LINK,
    ONE_WAY_CUT,
    SLOW_LINK,
    CRASH,
    RESTART,
    LEAVE,
    PAUSE,
    STALL_NAMES,
    STALL_VOTER,
    POWER_CUT,
    /** All nodes lose power or stop. */
    OUTAGE
  }

  static LongStream seeds() {
    return SeedRange.seeds(120);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_name_never_has_two_owners_and_a_majority_goes_on(long seed) {
    schedule(seed).check(seed, (simulation, schedule) -> run(simulation, schedule, _ -> {}));
  }

  static FaultSchedule<Fault> schedule(long seed) {
    var faults = new ArrayList<>(List.of(Fault.values()));
    faults.addAll(List.of(Fault.SPLIT, Fault.BROKEN_LINK, Fault.BROKEN_LINK, Fault.SPLIT));
    return FaultSchedule.random(
        new SplittableRandom(seed),
        faults,
        FAULTS_BEGIN_WITHIN,
        Duration.ofMillis(2_500),
        Duration.ofSeconds(9));
  }

  static void run(Simulation simulation, FaultSchedule<Fault> schedule, Consumer<QuorumSim> setUp) {
    var shape = SHAPES.get(Math.floorMod(simulation.seed(), SHAPES.size()));
    var cluster =
        new QuorumSim(
            simulation,
            shape.sides.size(),
            _ -> shape.voters,
            SimCluster.limitsOf(simulation.seed()));
    cluster.failOnLoggedExceptions();
    setUp.accept(cluster);
    simulation.runUntil(
        "all holding the quorum",
        RECOVERY_MAX,
        () -> cluster.nodes.stream().allMatch(node -> node.status.isHeld()));
    if (shape.isAdding) {
      var all = cluster.nodes.stream().map(it -> it.id.name()).collect(toImmutableSet());
      List.of(1, 3).forEach(node -> cluster.restart(node, all));
    }
    int endMillis =
        schedule.faults().stream().mapToInt(it -> it.atMillis() + it.forMillis()).max().orElse(0);
    boolean hasManyNames = cluster.random.nextInt(3) > 0;
    for (int at = 0; at < endMillis; at += cluster.random.nextInt(200)) {
      cluster.after(
          at, () -> operate(cluster, hasManyNames ? oneOfMany(cluster) : cluster.any(NAMES)));
    }

    schedule.run(simulation, fault -> inject(cluster, shape, fault));

    checkLastSplit(cluster, shape);
  }

  private static ProcessName oneOfMany(QuorumSim cluster) {
    long age = cluster.random.nextInt(cluster.random.nextBoolean() ? 2 : 40);
    long number = cluster.simulation.now().toMillis() / 250 - age;
    return new ProcessName((number % 3 == 0 ? Claim.LOCK_PREFIX : "") + "m" + number);
  }

  private static void operate(QuorumSim cluster, ProcessName name) {
    var random = cluster.random;
    var node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));

    var owner = cluster.owners.of(name);
    switch (random.nextInt(Claim.isLock(name) ? 20 : 23)) {
      case 0 -> {
        owner.ifPresent(old -> old.node.kill(old.pid));
        cluster.nodes.forEach(rival -> rival.register(name, new Mode.Unique()));
      }
      case 1, 2, 3 -> {
        node.register(name, new Mode.Unique());
        cluster.after(
            random.nextInt(8), () -> cluster.any(cluster.nodes).register(name, new Mode.Unique()));
      }
      case 20 -> node.register(name, new Mode.Replace());
      case 21 -> owner.ifPresent(from -> node.register(name, new Mode.Transfer(from.pid)));
      case 22 -> node.register(name, new Mode.Supersede());
      default -> node.register(name, new Mode.Unique());
    }
  }

  private static Runnable inject(QuorumSim cluster, Shape shape, FaultSchedule.Fault<Fault> fault) {
    int size = cluster.nodes.size();
    int one = fault.which() % size;
    int other = (one + 1 + fault.other() % (size - 1)) % size;
    var node = cluster.nodes.get(one);
    Runnable restart = () -> cluster.restart(one);
    return switch (fault.kind()) {
      case SPLIT -> cluster.split(shuffled(shape, fault.other()));
      case FLAP -> flap(cluster, shuffled(shape, fault.other()), fault);
      case BROKEN_LINK -> both(cluster.cut(one, other), cluster.cut(other, one));
      case ONE_WAY_CUT -> cluster.cut(one, other);
      case SLOW_LINK -> cluster.delay(one, other, fault.other() % 3_000);
      case CRASH -> {
        cluster.crash(one);
        yield restart;
      }
      case RESTART -> {
        restart.run();
        yield () -> {};
      }
      case LEAVE -> {
        node.leave();
        yield restart;
      }
      case PAUSE -> node.pause();
      case STALL_NAMES -> node.stallNames();
      case STALL_VOTER -> node.stallVoter();
      case POWER_CUT -> cluster.cutPower(List.of(node, cluster.nodes.get(other)));
      case OUTAGE ->
          fault.other() % 2 == 0 ? cluster.cutPower(cluster.nodes) : cluster.stop(cluster.nodes);
    };
  }

  private static Runnable both(Runnable first, Runnable second) {
    return () -> {
      first.run();
      second.run();
    };
  }

  private static List<Integer> shuffled(Shape shape, long seed) {
    var sides = new ArrayList<>(shape.sides);
    Collections.shuffle(sides, new SplittableRandom(seed));
    return sides;
  }

  /** Splits for most of each period, some of which are about as long as a lease. */
  private static Runnable flap(
      QuorumSim cluster, List<Integer> sides, FaultSchedule.Fault<Fault> fault) {
    int period = 500 + fault.which() % 4_000;
    for (int at = 0; at + period <= fault.forMillis(); at += period) {
      cluster.after(at, () -> cluster.after(period - 400, cluster.split(sides)));
    }
    return () -> {};
  }

  /** In a lasting split, the majority gets every name, and the other nodes refuse at once. */
  private static void checkLastSplit(QuorumSim cluster, Shape shape) {
    var simulation = cluster.simulation;
    var sides = shuffled(shape, simulation.seed());
    var _ = cluster.split(sides);
    var deciding = cluster.nodes.stream().filter(node -> hasMajority(node, shape, sides)).toList();
    simulation.runFor(Duration.ofSeconds(4));
    simulation.runUntil(
        "in agreement about the voters",
        RECOVERY_MAX,
        () ->
            shape.isAdding
                || cluster.nodes.stream().allMatch(it -> it.status.disagreeing().isEmpty()));
    for (var name : deciding.isEmpty() ? List.<ProcessName>of() : NAMES) {
      takeOver(cluster, deciding, name);
    }
    simulation.runUntil(
        "without owners outside the majority",
        RECOVERY_MAX,
        () ->
            cluster.owners.all().stream().allMatch(owner -> deciding.contains(owner.node))
                && cluster.nodes.stream()
                    .allMatch(it -> it.status.isHeld() == deciding.contains(it)));
    for (var node : cluster.nodes) {
      if (!deciding.contains(node)) {
        var refused = node.register(NAMES.getFirst(), new Mode.Replace());
        simulation.runFor(Duration.ofMillis(1));
        assertThat(refused.outcome).isInstanceOf(Registration.Refused.class);
      }
    }
  }

  private static boolean hasMajority(SimQuorumNode node, Shape shape, List<Integer> sides) {
    var votes = sides.subList(0, shape.voters);
    return 2 * Collections.frequency(votes, sides.get(QuorumSim.index(node.id))) > votes.size();
  }

  private static void takeOver(QuorumSim cluster, List<SimQuorumNode> deciding, ProcessName name) {
    var node = deciding.get(cluster.random.nextInt(deciding.size()));
    long deadline = cluster.simulation.nowNanos() + RECOVERY_MAX.toNanos();
    while (true) {
      var successor = node.register(name, new Mode.Unique());
      cluster.simulation.runUntil("replied", RECOVERY_MAX, () -> successor.outcome != null);
      if (successor.isOwner()) {
        return;
      }
      if (successor.outcome instanceof Registration.AlreadyRegistered(_, var owner)) {
        deciding.forEach(it -> it.kill(owner));
      }
      assertThat(cluster.simulation.nowNanos()).as("%s", successor.outcome).isLessThan(deadline);
      cluster.simulation.runFor(Duration.ofMillis(200));
    }
  }
}
