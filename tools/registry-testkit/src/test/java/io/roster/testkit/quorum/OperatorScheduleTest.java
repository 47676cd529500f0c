package io.roster.testkit.quorum;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.testkit.raft.LoggedFailures;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator's slips, while leases and processes compete for names on five nodes with disks. */
@ExtendWith(LoggedFailures.class)
class OperatorScheduleTest {
  private static final int NODES = 5;
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(2);

  private enum Slip {
    /** One node gets only its own name, and is cut off. */
    LONE_LIST,
    WRONG_LIST,
    /** Some nodes get a new list, and the change is given up. */
    HALF_CHANGE,
    /** All nodes get a new list, which is no slip. */
    CHANGE,
    /** Up to three nodes start without their volumes. These return while the others are cut off. */
    LATE_VOLUMES,
    /**
     * Two nodes start with each other's disks, where each finds what it left there the last time.
     */
    SWAPPED_DISKS,
    /**
     * A machine is cloned. Gossip refuses the copy while the voter answers, as {@code
     * VoterCopiesTest} shows. Then the voter goes down, and the copy takes its place with the disk
     * of that time. In the end the original returns, whose disk is outdated by then.
     */
    CLONE,
    SPLIT,
    CRASH
  }

  static LongStream seeds() {
    return SeedRange.seeds(20);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void no_slip_makes_two_holders_and_the_wish_is_reached_afterwards(long seed) {
    var kinds = List.of(Slip.values());
    var length = Duration.ofSeconds(30);
    FaultSchedule.random(
            new SplittableRandom(seed), kinds, Duration.ofSeconds(25), length.dividedBy(3), length)
        .check(seed, OperatorScheduleTest::run);
  }

  @ParameterizedTest
  @CsvSource({"3, abcde", "5, abc", "3, abd", "4, abc", "3, cde"})
  void a_rolling_restart_to_any_list_costs_no_running_node_the_quorum(int first, String wish) {
    var operator = new Operator(new Simulation(1, false), first);
    var cluster = operator.cluster;
    var ready = new ArrayList<>(cluster.nodes);
    cluster.simulation.invariant(
        "the quorum stays",
        () -> assertThat(ready).allMatch(it -> !it.isUp() || it.status.isHeld()));

    operator.wish = names(wish.chars().map(it -> it - 'a').boxed().toList());
    for (int node : List.of(3, 0, 4, 2, 1)) {
      cluster.restart(node, operator.wish);
      operator.await("ready", () -> cluster.nodes.get(node).status.isHeld());
      ready.add(cluster.nodes.get(node));
    }

    operator.await("at the wish", operator::hasReachedWish);
    cluster.simulation.runFor(Duration.ofSeconds(4));
  }

  private static void run(Simulation simulation, FaultSchedule<Slip> slips) {
    var operator = new Operator(simulation, 1 + Math.floorMod(simulation.seed(), NODES));
    var cluster = operator.cluster;
    var checker = new LeaseChecker(cluster);
    // Each node keeps asking for this name, and its owner never gives it up.
    var kept = new ProcessName("kept");
    var shortLived = cluster.onRegistered;
    cluster.onRegistered =
        it -> {
          if (!it.name.equals(kept)) {
            shortLived.accept(it);
          }
        };
    checker.isFoundedAgain = operator::hasFoundedAgain;
    cluster.every(
        300,
        () -> {
          checker.operate(_ -> true);
          cluster.any(cluster.nodes).register(kept, new Mode.Unique());
        });

    slips.run(simulation, operator::make);
    simulation.runFor(Operator.LATE_CUT);
    operator.correct();

    operator.await("at the wish", operator::hasReachedWish);
    for (int tries = 0; !operator.grantsName(); tries++) {
      assertThat(tries).as("attempts to register").isLessThan(30);
    }
  }

  private static Set<NodeName> names(List<Integer> nodes) {
    return ImmutableSortedSet.copyOf(nodes.stream().map(SimCluster::name).toList());
  }

  private static final class Operator {
    static final Duration LATE_CUT = Duration.ofSeconds(9);

    private static final long CALM_NANOS = 1_500 * SimCluster.MILLI;
    private static final long DETECTABLE_AGE_NANOS = 2_000 * SimCluster.MILLI;

    final QuorumSim cluster;
    Set<NodeName> wish;
    private final List<SimFolder> volumes;
    private final Map<List<Integer>, SimFolder> strayFolders = new HashMap<>();
    private long calmUntilNanos;
    private boolean hasFoundedAgain;

    Operator(Simulation simulation, int voters) {
      cluster = new QuorumSim(simulation, NODES, _ -> voters);
      cluster.failOnLoggedExceptions();
      wish = cluster.nodes.getFirst().voters;
      volumes = new ArrayList<>(cluster.nodes.stream().map(it -> it.disk).toList());
      await("started", this::hasReachedWish);
      cluster.every(500, this::hasFoundedAgain);
    }

    void await(String goal, BooleanSupplier isReached) {
      for (long left = RECOVERY_MAX.toMillis(); !isReached.getAsBoolean(); left -= 100) {
        assertThat(left).as(() -> goal + " " + wish + ": " + statuses()).isPositive();
        cluster.simulation.runFor(Duration.ofMillis(100));
      }
    }

    private List<LogStatus> statuses() {
      return cluster.nodes.stream().map(it -> it.log.orElseThrow().part().log().status()).toList();
    }

    /** Remembers it, because the nodes that know of a founding can go away. */
    boolean hasFoundedAgain() {
      hasFoundedAgain = hasFoundedAgain || statuses().stream().anyMatch(LogStatus::isFoundedAgain);
      return hasFoundedAgain;
    }

    boolean hasReachedWish() {
      return cluster.nodes.stream().allMatch(it -> it.status.isHeld())
          && statuses().stream()
              .allMatch(
                  it ->
                      it.change().list().equals(List.copyOf(wish))
                          && it.voters().stream().allMatch(v -> v.role() == LogStatus.Role.VOTING));
    }

    boolean grantsName() {
      var name = new ProcessName("last" + cluster.simulation.nowNanos());
      var candidate = cluster.any(cluster.nodes).register(name, new Mode.Unique());
      await("replied", () -> candidate.outcome != null);
      cluster.simulation.runFor(Duration.ofMillis(200));
      return candidate.isOwner();
    }

    Runnable make(FaultSchedule.Fault<Slip> slip) {
      var random = new SplittableRandom(slip.other());
      List<Integer> some = choose(random, 1 + random.nextInt(3));
      int one = some.getFirst();
      Set<NodeName> other = names(choose(random, 1 + random.nextInt(NODES)));
      return switch (slip.kind()) {
        case LONE_LIST -> {
          if (!hasOwnVolumes()) {
            yield () -> {};
          }
          cluster.restart(one, names(List.of(one)));
          yield cluster.isolate(one);
        }
        case WRONG_LIST -> relist(List.of(one), other);
        case HALF_CHANGE -> relist(choose(random, NODES - 1), other);
        case CHANGE -> {
          wish = other;
          yield relist(choose(random, NODES), other);
        }
        case LATE_VOLUMES -> mount(some, some.stream().map(_ -> new SimFolder()).toList());
        case SWAPPED_DISKS -> {
          List<Integer> pair = choose(random, 2);
          yield mount(pair, List.of(folderOn(pair), folderOn(pair.reversed())));
        }
        case CLONE -> cloneMachine(one, random.nextLong(slip.forMillis()));
        case SPLIT -> separate(some);
        case CRASH -> {
          cluster.crash(one);
          yield () -> cluster.restart(one);
        }
      };
    }

    /** The first node's folder on the disk of the second. A folder has the name of its node. */
    private SimFolder folderOn(List<Integer> nodeAndDisk) {
      return strayFolders.computeIfAbsent(nodeAndDisk, _ -> new SimFolder());
    }

    private Runnable relist(List<Integer> nodes, Set<NodeName> list) {
      if (hasOwnVolumes()) {
        nodes.forEach(it -> cluster.restart(it, list));
      }
      return () ->
          nodes.stream().filter(this::hasWrongList).forEach(it -> cluster.restart(it, wish));
    }

    /**
     * Empty voters found a new log if no reachable node remembers the old one. To stay within that
     * limit, disks go away only while all nodes are linked, and wishes change only when they are
     * back. An earlier wish can still change the list meanwhile. The old disks then return without
     * a cut, because they and the new list could each have a majority: a limit of the manual too.
     */
    private Runnable mount(List<Integer> nodes, List<SimFolder> disks) {
      if (!hasOwnVolumes() || !cluster.isWhole()) {
        return () -> {};
      }
      Set<List<NodeName>> before = lists();
      nodes.forEach(cluster::crash);
      for (int i = 0; i < nodes.size(); i++) {
        cluster.restart(nodes.get(i), cluster.nodes.get(nodes.get(i)).voters, disks.get(i));
      }
      calmUntilNanos = cluster.simulation.nowNanos() + CALM_NANOS;
      return () -> {
        boolean hasChanged = hasFoundedAgain() && !before.equals(lists());
        nodes.forEach(cluster::crash);
        nodes.forEach(it -> cluster.restart(it, cluster.nodes.get(it).voters, volumes.get(it)));
        if (!hasChanged) {
          cluster.after(cluster.random.nextLong(LATE_CUT.toMillis()), cluster.split(sides(nodes)));
        }
      };
    }

    private Set<List<NodeName>> lists() {
      return statuses().stream().map(it -> it.change().list()).collect(Collectors.toSet());
    }

    /**
     * The other nodes cannot detect a copy that lacks only the last few entries, and a sole voter
     * has nobody to get them from. To stay within that limit of the manual, its copy is older.
     */
    private Runnable cloneMachine(int node, long refusedMillis) {
      var spare = new AtomicReference<>(volumes.get(node).copy());
      long detectableNanos = cluster.simulation.nowNanos() + DETECTABLE_AGE_NANOS;
      Runnable swap =
          () -> {
            boolean isSafe = wish.size() > 1 || cluster.simulation.nowNanos() >= detectableNanos;
            if (isSafe && hasOwnVolumes() && hasReachedWish() && cluster.isWhole()) {
              spare.set(volumes.set(node, requireNonNull(spare.get())));
              cluster.restart(node, cluster.nodes.get(node).voters, volumes.get(node));
              calmUntilNanos = cluster.simulation.nowNanos() + CALM_NANOS;
            }
          };
      cluster.after(refusedMillis, swap);
      return swap;
    }

    /** Empty nodes first get the time to learn of the log. */
    private Runnable separate(List<Integer> nodes) {
      boolean isCalm = cluster.simulation.nowNanos() < calmUntilNanos;
      return isCalm ? () -> {} : cluster.split(sides(nodes));
    }

    private static List<Integer> sides(List<Integer> apart) {
      return IntStream.range(0, NODES).mapToObj(it -> apart.contains(it) ? 1 : 0).toList();
    }

    private boolean hasOwnVolumes() {
      return cluster.nodes.stream().map(it -> it.disk).toList().equals(volumes);
    }

    private boolean hasWrongList(int node) {
      return !cluster.nodes.get(node).voters.equals(wish);
    }

    void correct() {
      IntStream.range(0, NODES).filter(this::hasWrongList).forEach(it -> cluster.restart(it, wish));
    }

    private static List<Integer> choose(SplittableRandom random, int count) {
      var all = new ArrayList<>(IntStream.range(0, NODES).boxed().toList());
      Collections.shuffle(all, random);
      return List.copyOf(all.subList(0, count));
    }
  }
}
