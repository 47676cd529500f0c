package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One to five voters and another node under random faults. */
@ExtendWith(LoggedFailures.class)
class RaftScheduleTest {
  private enum Kind {
    CRASH,
    FAILED_DISK,
    SLOW_DISK,
    SLOW_SNAPSHOTS,
    CRASH_IN_RECOVERY,
    POWER_CUT,
    PAUSE,
    SPLIT,
    CUT,
    STALL,
    SLOW_NETWORK,
    SICK,
    WIPE_ONE,
    WIPE_ANY,
    DISK_AWAY
  }

  private static final int SYNC_MILLIS_MAX = 700;
  private static final List<Kind> ALL = List.of(Kind.values());
  private static final List<Kind> TOLERATED = ALL.subList(0, ALL.indexOf(Kind.WIPE_ANY));

  static LongStream seeds() {
    return SeedRange.seeds(20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void confirmed_entries_stay_reads_are_current_and_all_voters_recover(long seed) {
    schedule(seed, TOLERATED).check(seed, RaftScheduleTest::run);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void after_any_loss_of_disks_all_voters_end_up_in_one_log(long seed) {
    var kinds = new ArrayList<>(ALL);
    kinds.addAll(List.of(Kind.WIPE_ANY, Kind.WIPE_ANY, Kind.DISK_AWAY));
    schedule(seed, kinds)
        .check(
            seed,
            (simulation, faults) -> {
              var cluster = cluster(simulation);
              runFaults(cluster, faults);
              cluster.runMillis(3000);
              readmit(cluster);
              cluster.recover();
            });
  }

  @Test
  void a_silent_leader_is_replaced_within_a_second() {
    assertThat(seeds().mapToObj(RaftScheduleTest::failover))
        .allSatisfy(it -> assertThat(it).isLessThan(Duration.ofSeconds(1)));
  }

  @Test
  void equal_seeds_give_equal_runs() {
    assertThat(fingerprint(2)).isEqualTo(fingerprint(2)).isNotEqualTo(fingerprint(4));
  }

  private static Duration failover(long seed) {
    var cluster = new RaftSim(new Simulation(seed, false), seed % 2 == 0 ? 3 : 5).started();
    // A rival from the first election may have a later term, and then deposes the first leader.
    cluster.await(
        "all voters know a leader",
        () -> cluster.voters().stream().allMatch(it -> it.status.leader().isPresent()));
    cluster.runMillis(cluster.simulation.random().nextInt(200));
    cluster.leader().crash();
    return cluster.settle();
  }

  /** A hash of the times of all events. */
  private static HashCode fingerprint(long seed) {
    var simulation = new Simulation(seed, false);
    var hasher = Hashing.murmur3_128().newHasher();
    simulation.invariant("hashed", () -> hasher.putLong(simulation.nowNanos()));
    run(simulation, schedule(seed, TOLERATED));
    return hasher.hash();
  }

  private static FaultSchedule<Kind> schedule(long seed, List<Kind> kinds) {
    var random = new SplittableRandom(seed);
    var gap = Duration.ofMillis(random.nextInt(400, 2000));
    return FaultSchedule.random(random, kinds, Duration.ofSeconds(12), gap, Duration.ofSeconds(3));
  }

  private static RaftSim cluster(Simulation simulation) {
    var sizes = List.of(3, 5, 3, 1, 3, 2, 3, 4, 3, 5);
    var cluster =
        new RaftSim(simulation, sizes.get(Math.floorMod(simulation.seed(), sizes.size())));
    cluster.snapshotEntries = simulation.random().nextInt(20, 100);
    cluster.dueNanos = Long.MAX_VALUE - 1;
    return cluster;
  }

  private static void run(Simulation simulation, FaultSchedule<Kind> faults) {
    var cluster = cluster(simulation);
    runFaults(cluster, faults);

    if (cluster.allVote()) {
      // A bare majority must recover from whatever the faults have left.
      var minority = cluster.voters().subList(0, (cluster.named.size() - 1) / 2);
      minority.forEach(SimLogNode::crash);
      cluster.await(
          "the last slow sync has ended",
          () -> cluster.voters().stream().noneMatch(it -> it.isUp() && it.voterThread.isBusy()));
      cluster.settle();
      minority.forEach(cluster::restart);
    }
    cluster.recover();
    assertThat(cluster.history.logs.keySet()).hasSize(1);
    assertThat(cluster.logNanos).isLessThan(simulation.nowNanos());
  }

  /** The faults begin with the first founding. */
  private static void runFaults(RaftSim cluster, FaultSchedule<Kind> faults) {
    cluster.named.forEach(it -> cluster.startMarked(it.value()));
    cluster.start("z");
    keepBusy(cluster);
    faults.run(cluster.simulation, fault -> inject(cluster, fault));
  }

  /** Acts as the operator, who moves foreign logs away. */
  private static void readmit(RaftSim cluster) {
    var disks = cluster.voters().stream().map(SimLogNode::stored).toList();
    Lineage kept = Collections.max(disks, VoterDisk.BY_PROGRESS).lineage();
    cluster.voters().stream()
        .filter(it -> it.status.lineage().isForeignTo(kept))
        .forEach(cluster::wipe);
  }

  private static void keepBusy(RaftSim cluster) {
    var random = cluster.simulation.random();
    for (var node : cluster.nodes.values()) {
      assertThat(node.status.trouble()).doesNotContain("stopped voting");
      for (int i = random.nextInt(-3, 4); i > 0; i--) {
        var _ =
            random.nextInt(4) == 0
                ? node.read()
                : node.write(Long.BYTES, Duration.ofMillis(random.nextInt(2000)));
      }
    }
    cluster.simulation.after(Duration.ofMillis(random.nextInt(250)), () -> keepBusy(cluster));
  }

  private static Runnable inject(RaftSim cluster, FaultSchedule.Fault<Kind> fault) {
    var random = new SplittableRandom(fault.other());
    var all = List.copyOf(cluster.nodes.values());
    var node = cluster.anyLeader().filter(_ -> random.nextInt(3) == 0).orElse(fault.target(all));
    var other = fault.otherTarget(all);
    return switch (fault.kind()) {
      case CRASH -> {
        cluster.kill(node);
        yield restart(cluster, List.of(node));
      }
      case FAILED_DISK -> {
        node.disk.failAfter(random.nextInt(20));
        yield () -> node.disk.failAfter(Long.MAX_VALUE);
      }
      case SLOW_DISK -> {
        node.syncTime = Duration.ofMillis(random.nextInt(SYNC_MILLIS_MAX));
        yield () -> node.syncTime = Duration.ZERO;
      }
      case SLOW_SNAPSHOTS -> {
        // It lasts until the node restarts, so that other faults interrupt snapshots.
        all.forEach(it -> it.chunkTime = Duration.ofNanos(random.nextInt(1_000_000)));
        yield () -> {};
      }
      case CRASH_IN_RECOVERY -> {
        var next = cluster.restart(node);
        next.disk.failAfter(random.nextInt(40));
        yield restart(cluster, List.of(next));
      }
      case POWER_CUT -> {
        // The last writes are on their way to the disks.
        for (var each : all) {
          if (each.isUp()) {
            each.disk.failAfter(random.nextInt(6));
            var _ = each.write();
          }
        }
        cluster.simulation.after(
            Duration.ofNanos(random.nextInt(1_000_000)), () -> all.forEach(SimLogNode::crash));
        yield restart(cluster, all);
      }
      case PAUSE -> node.pause();
      case SPLIT -> {
        cluster.separate(node, other);
        yield cluster.network::heal;
      }
      case CUT -> {
        cluster.network.cut(node.name, other.name);
        yield cluster.network::heal;
      }
      case STALL -> cluster.stall(it -> it.to().equals(node) && !it.from().equals(other));
      case SLOW_NETWORK -> {
        cluster.network.behave(LinkQuality.wan().losing(0.05));
        yield () -> cluster.network.behave(LinkQuality.lan());
      }
      case SICK -> {
        node.part.giveWay(true);
        yield () -> node.part.giveWay(false);
      }
      case WIPE_ONE, WIPE_ANY -> {
        if (fault.kind() == Kind.WIPE_ANY || (cluster.allVote() && cluster.named.size() > 2)) {
          cluster.wipe(node);
        }
        yield () -> {};
      }
      case DISK_AWAY -> {
        cluster.wipe(node);
        yield () -> cluster.restart(node);
      }
    };
  }

  /** Skips the nodes that another fault has replaced meanwhile. */
  private static Runnable restart(RaftSim cluster, List<SimLogNode> nodes) {
    return () -> nodes.stream().filter(cluster.nodes::containsValue).forEach(cluster::restart);
  }
}
