package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.node.quorum.internal.protocol.MajorityInput;
import io.roster.node.quorum.internal.protocol.MajorityList;
import io.roster.node.quorum.internal.protocol.MajorityMemory;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The majority list under random faults. {@link SimListNode} checks the leases. {@code
 * -Dsim.seed=42} repeats one run.
 */
class MajorityScheduleTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e", "f", "g");

  enum Fault {
    SPLIT,
    ONE_WAY_SPLIT,
    BROKEN_LINK,
    SLOW_NETWORK,
    PAUSE,
    JOIN,
    LEAVE,
    /** A stop that begins, and ends with a kill. */
    CUT_STOP,
    CRASH,
    RESTART,
    RESTART_EMPTY,
    /** All nodes crash or leave together. */
    OUTAGE
  }

  static LongStream seeds() {
    return SeedRange.seeds(40);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void two_sides_never_both_hold_leases_and_a_majority_goes_on(long seed) {
    var faults = new ArrayList<>(List.of(Fault.values()));
    faults.addAll(List.of(Fault.SPLIT, Fault.SPLIT, Fault.JOIN, Fault.LEAVE, Fault.RESTART_EMPTY));
    FaultSchedule.random(
            new SplittableRandom(seed),
            faults,
            Duration.ofSeconds(20),
            Duration.ofMillis(2_500),
            Duration.ofSeconds(20))
        .check(seed, MajorityScheduleTest::run);
  }

  private static void run(Simulation simulation, FaultSchedule<Fault> schedule) {
    var first = NAMES.subList(0, 2 + Math.floorMod(simulation.seed(), 5));
    var cluster = ListSim.started(simulation, first.toArray(String[]::new));
    cluster.delayMillisMax = List.of(2, 30, 200).get(cluster.random.nextInt(3));

    schedule.run(simulation, fault -> inject(cluster, fault));

    cluster.delayMillisMax = 2;
    simulation.runFor(Duration.ofSeconds(8)); // a leave may still be under way
    cluster.nodes.values().stream()
        .filter(it -> !it.isUp())
        .map(SimListNode::name)
        .toList()
        .forEach(cluster::start);
    cluster.awaitCalm();
    checkLastSplit(cluster);
    checkScaleDown(cluster);
  }

  private static Runnable inject(ListSim cluster, FaultSchedule.Fault<Fault> fault) {
    var known = List.copyOf(cluster.nodes.keySet());
    String name = known.get(fault.which() % known.size());
    SimListNode node = cluster.node(name);
    Runnable restart = () -> cluster.start(name);
    return switch (fault.kind()) {
      case SPLIT -> cluster.split(side(NAMES, fault.other()), NAMES, false);
      case ONE_WAY_SPLIT -> cluster.split(side(NAMES, fault.other()), NAMES, true);
      case BROKEN_LINK -> cluster.cut(name, known.get(fault.other() % known.size()));
      case SLOW_NETWORK -> {
        cluster.delayMillisMax = 1 + fault.other() % 1_500;
        yield () -> cluster.delayMillisMax = 30;
      }
      case PAUSE -> {
        node.thread.pause();
        yield node.thread::resume;
      }
      case JOIN -> {
        NAMES.stream().filter(it -> !known.contains(it)).findFirst().ifPresent(cluster::start);
        yield () -> {};
      }
      case LEAVE -> {
        node.send(new MajorityInput.Leave());
        yield restart;
      }
      case CUT_STOP -> {
        node.send(new MajorityInput.BeginStop());
        yield restart;
      }
      case CRASH -> {
        cluster.crash(name);
        yield restart;
      }
      case RESTART -> {
        restart.run();
        yield () -> {};
      }
      case RESTART_EMPTY -> {
        if (mayForget(cluster, node)) {
          cluster.startEmpty(name);
        }
        yield () -> {};
      }
      case OUTAGE -> {
        if (fault.other() % 2 == 0) {
          known.forEach(cluster::crash);
        } else {
          known.forEach(it -> cluster.node(it).send(new MajorityInput.Leave()));
        }
        yield () -> side(known, fault.other()).forEach(cluster::start);
      }
    };
  }

  /** Some of the nodes, but not all. */
  private static List<String> side(List<String> all, long seed) {
    var random = new SplittableRandom(seed);
    var shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, random.nextInt(1, all.size()));
  }

  /**
   * Avoids what the manual says that a list cannot exclude: most seeds have no list, or half of the
   * members of an outdated list have forgotten.
   */
  private static boolean mayForget(ListSim cluster, SimListNode node) {
    long emptySeeds =
        cluster.seeds.stream()
            .filter(it -> it.equals(node.name()) || cluster.node(it).disk.isEmpty())
            .count();
    List<MajorityList> lists =
        cluster.nodes.values().stream()
            .flatMap(it -> it.disk.stream())
            .map(MajorityMemory::list)
            .distinct()
            .toList();
    return 2 * emptySeeds <= cluster.seeds.size()
        && (lists.size() == 1 || lists.stream().allMatch(it -> mostRemember(cluster, it, node)));
  }

  private static boolean mostRemember(ListSim cluster, MajorityList list, SimListNode without) {
    long remembering =
        list.members().stream()
            .filter(it -> !it.name().equals(without.id.name()) && remembers(cluster, it))
            .count();
    return 2 * remembering > list.members().size();
  }

  private static boolean remembers(ListSim cluster, NodeId member) {
    return cluster
        .node(member.name().value())
        .disk
        .filter(it -> it.sinceIncarnation() <= member.incarnation())
        .isPresent();
  }

  /** In a lasting split, exactly the side with most of the list holds leases. */
  private static void checkLastSplit(ListSim cluster) {
    var all = List.copyOf(cluster.nodes.keySet());
    var side = side(all, cluster.simulation.seed());
    var list = cluster.listOf("a");
    boolean wins = 2 * list.stream().filter(side::contains).count() > list.size();
    Runnable heal = cluster.split(side, all, false);
    cluster.simulation.runFor(Duration.ofSeconds(7));
    assertThat(cluster.holders())
        .isEqualTo(all.stream().filter(it -> side.contains(it) == wins).toList());
    heal.run();
    cluster.awaitCalm();
  }

  /** Nodes that leave one at a time cost the others no lease, down to the last. */
  private static void checkScaleDown(ListSim cluster) {
    var order = new ArrayList<>(cluster.up());
    Collections.shuffle(order, cluster.random);
    SimListNode last = order.removeLast();
    int losses = last.losses;
    order.forEach(it -> cluster.leave(it.name()));
    cluster.simulation.runFor(Duration.ofSeconds(4));
    assertThat(cluster.holders()).containsExactly(last.name());
    assertThat(last.losses).isEqualTo(losses);
  }
}
