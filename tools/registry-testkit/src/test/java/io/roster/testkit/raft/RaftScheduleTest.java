package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three or five MicroRaft voters under random faults, with every {@link Workaround}. Syncs take no
 * time, so a pause stands for a slow disk. Messages and entries are not encoded.
 */
@ExtendWith(LoggedFailures.class)
class RaftScheduleTest {
  private enum Kind {
    CRASH,
    FAILED_SYNC,
    CRASH_IN_RECOVERY,
    POWER_CUT,
    PAUSE,
    SPLIT,
    CUT,
    STALL,
    SLOW_NETWORK,
    WIPE
  }

  static LongStream seeds() {
    return SeedRange.seeds(50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void confirmed_entries_stay_reads_are_current_and_all_voters_recover(long seed) {
    schedule(seed).check(seed, RaftScheduleTest::run);
  }

  /** Each split vote adds a round, so a few elections take longer. */
  @Test
  void a_killed_leader_is_replaced_within_a_second_in_99_of_100_runs_and_always_within_two() {
    var times = seeds().mapToObj(RaftScheduleTest::failover).sorted().toList();

    assertThat(times.get(times.size() * 99 / 100)).isLessThan(Duration.ofSeconds(1));
    assertThat(times.getLast()).isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void equal_seeds_give_equal_runs() {
    assertThat(fingerprint(2)).isEqualTo(fingerprint(2)).isNotEqualTo(fingerprint(4));
  }

  private static Duration failover(long seed) {
    var cluster = cluster(new Simulation(seed, false));
    cluster.commit(cluster.simulation.random().nextInt(20));
    cluster.leader().orElseThrow().crash();
    return cluster.retry(SimRaftHost::write);
  }

  /** A hash of the times of all events, and the number of confirmed entries. */
  private static HashCode fingerprint(long seed) {
    var simulation = new Simulation(seed, false);
    var hasher = Hashing.murmur3_128().newHasher();
    simulation.invariant("hashed", () -> hasher.putLong(simulation.nowNanos()));
    int confirmed = run(simulation, schedule(seed));
    return hasher.putInt(confirmed).hash();
  }

  private static FaultSchedule<Kind> schedule(long seed) {
    var random = new SplittableRandom(seed);
    var gap = Duration.ofMillis(random.nextInt(400, 2000));
    return FaultSchedule.random(
        random, List.of(Kind.values()), Duration.ofSeconds(12), gap, Duration.ofSeconds(2));
  }

  private static RaftSim cluster(Simulation simulation) {
    return new RaftSim(
        simulation, simulation.seed() % 2 == 0 ? 3 : 5, simulation.random().nextInt(20, 100));
  }

  private static int run(Simulation simulation, FaultSchedule<Kind> faults) {
    var cluster = cluster(simulation);
    keepBusy(cluster);

    faults.run(simulation, fault -> inject(cluster, fault));

    if (cluster.allVote()) {
      // A bare majority must recover from whatever the faults have left.
      var minority = List.copyOf(cluster.voters.subList(0, cluster.voters.size() / 2));
      minority.forEach(SimRaftHost::crash);
      cluster.settle();
      minority.forEach(cluster::restart);
    }
    cluster.await("swapped", cluster::allVote);
    cluster.settle();
    assertThat(cluster.voters).allMatch(SimRaftHost::isUp);
    cluster.leader().ifPresent(SimRaftHost::crash);
    cluster.settle();
    return cluster.history.confirmed();
  }

  private static void keepBusy(RaftSim cluster) {
    var random = cluster.simulation.random();
    for (var voter : cluster.voters) {
      if (voter.leads()) {
        voter.read();
        IntStream.range(0, random.nextInt(6)).forEach(_ -> voter.write());
        cluster.swap(voter);
      }
    }
    cluster.simulation.after(Duration.ofMillis(random.nextInt(200)), () -> keepBusy(cluster));
  }

  private static Runnable inject(RaftSim cluster, FaultSchedule.Fault<Kind> fault) {
    var random = new SplittableRandom(fault.other());
    var voter =
        cluster.leader().filter(_ -> random.nextInt(3) == 0).orElse(fault.target(cluster.voters));
    var other = fault.otherTarget(cluster.voters);
    return switch (fault.kind()) {
      case CRASH -> {
        voter.crash();
        yield restart(cluster, List.of(voter));
      }
      case FAILED_SYNC -> {
        voter.disk.failAfter(random.nextInt(4));
        yield restart(cluster, List.of(voter));
      }
      case CRASH_IN_RECOVERY -> {
        var last =
            cluster.restart(
                Collections.min(
                    cluster.voters, Comparator.comparingInt(it -> it.replica.length())));
        last.disk.failAfterSnapshot();
        yield restart(cluster, List.of(last));
      }
      case POWER_CUT -> {
        var all = List.copyOf(cluster.voters);
        // The last writes are on their way to the disks.
        all.forEach(it -> it.disk.failAfter(random.nextInt(2)));
        all.forEach(SimRaftHost::write);
        cluster.simulation.after(
            Duration.ofNanos(random.nextInt(1_000_000)), () -> all.forEach(SimRaftHost::crash));
        yield restart(cluster, all);
      }
      case PAUSE -> {
        voter.scheduler.pause();
        yield voter.scheduler::resume;
      }
      case SPLIT -> {
        cluster.separate(voter, other);
        yield cluster.network::heal;
      }
      case CUT -> {
        cluster.network.cut(voter.id.seat(), other.id.seat());
        yield cluster.network::heal;
      }
      case STALL ->
          cluster.stall(frame -> frame.to().equals(voter.id) && !frame.from().equals(other.id));
      case SLOW_NETWORK -> {
        cluster.network.behave(LinkQuality.wan().losing(0.05));
        yield () -> cluster.network.behave(LinkQuality.lan());
      }
      case WIPE -> {
        if (cluster.allVote()) {
          cluster.wipe(voter);
        }
        yield () -> {};
      }
    };
  }

  /** Skips the voters that another fault has replaced meanwhile. */
  private static Runnable restart(RaftSim cluster, List<SimRaftHost> voters) {
    return () -> voters.stream().filter(cluster.voters::contains).forEach(cluster::restart);
  }
}
