package io.roster.testkit.raft;

import static io.microraft.MembershipChangeMode.ADD_LEARNER;
import static io.microraft.MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
import static io.microraft.MembershipChangeMode.REMOVE_MEMBER;

import com.google.common.collect.Lists;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Voters on a simulated network, whose hosts are the numbers of their seats. */
final class RaftSim {
  static final Duration PATIENCE = Duration.ofSeconds(10);

  final Simulation simulation;
  final SimNetwork<Integer> network;
  final RaftConfig config;
  final RaftHistory history = new RaftHistory();
  final Set<Workaround> workarounds = EnumSet.allOf(Workaround.class);
  final List<RaftEndpoint> founders = new ArrayList<>();
  final List<SimRaftHost> voters = new ArrayList<>();
  private final List<Predicate<Frame>> stalls = new ArrayList<>();
  private final List<Frame> stalled = new ArrayList<>();

  record Frame(VoterId from, VoterId to, RaftMessage message) {}

  RaftSim(Simulation simulation, int size, int entriesPerSnapshot) {
    this.simulation = simulation;
    network = new SimNetwork<>(simulation, LinkQuality.lan());
    config =
        RaftTiming.config()
            .setCommitCountToTakeSnapshot(entriesPerSnapshot)
            .setMaxPendingLogEntryCount(20)
            .setAppendEntriesRequestBatchSize(5)
            .setTransferSnapshotsFromFollowersEnabled(false)
            .build();
    LoggedFailures.reportTo(history::violated);
    simulation.invariant("safety", history::check);
    IntStream.range(0, size).forEach(seat -> founders.add(new VoterId(seat, 0)));
    founders.forEach(id -> voters.add(new SimRaftHost(this, (VoterId) id, new SimRaftDisk())));
    settle();
  }

  void send(Frame frame) {
    for (var stall : stalls) {
      if (stall.test(frame)) {
        stalled.add(frame);
        return;
      }
    }
    var target = voters.get(frame.to().seat());
    if (target.id.equals(frame.to())) {
      simulation.note(() -> "to %d: %s".formatted(frame.to().seat(), frame.message()));
      network.connected(
          frame.from().seat(),
          frame.to().seat(),
          Duration.ZERO,
          () -> target.receive(frame.message()),
          () -> {});
    }
  }

  /** Delays the matching frames until the returned action runs. */
  Runnable stall(Predicate<Frame> which) {
    stalls.add(which);
    return () -> {
      stalls.remove(which);
      var frames = List.copyOf(stalled);
      stalled.clear();
      frames.forEach(this::send);
    };
  }

  /** Replaces any split by one between these voters and the rest. */
  void separate(SimRaftHost... side) {
    var seats = Stream.of(side).map(voter -> voter.id.seat()).toList();
    network.split(
        List.of(
            seats,
            IntStream.range(0, voters.size())
                .boxed()
                .filter(seat -> !seats.contains(seat))
                .toList()));
  }

  /** Crashes the voter in the seat of {@code id}, and starts another. */
  SimRaftHost start(VoterId id, SimRaftDisk disk) {
    voters.get(id.seat()).crash();
    var voter = new SimRaftHost(this, id, disk);
    voters.set(id.seat(), voter);
    return voter;
  }

  SimRaftHost restart(SimRaftHost voter) {
    return start(voter.id, voter.disk);
  }

  SimRaftHost wipe(SimRaftHost voter) {
    return start(new VoterId(voter.id.seat(), voter.id.disk() + 1), new SimRaftDisk());
  }

  /**
   * Takes the next step to swap a wiped voter: removes the old id, adds a learner, or promotes it.
   */
  void swap(SimRaftHost leader) {
    var members = leader.node.getCommittedMembers();
    for (var voter : voters) {
      if (!members.getVotingMembers().contains(voter.id)) {
        var previous = new VoterId(voter.id.seat(), voter.id.disk() - 1);
        if (members.getMembers().contains(previous)) {
          leader.change(REMOVE_MEMBER, previous);
        } else {
          leader.change(
              members.getMembers().contains(voter.id) ? ADD_OR_PROMOTE_TO_FOLLOWER : ADD_LEARNER,
              voter.id);
        }
        return;
      }
    }
  }

  /** Whether some voter knows that every swap is committed. */
  boolean allVote() {
    return voters.stream()
        .anyMatch(
            it ->
                it.node
                    .getCommittedMembers()
                    .getVotingMembers()
                    .containsAll(Lists.transform(voters, voter -> voter.id)));
  }

  Optional<SimRaftHost> leader() {
    return voters.stream()
        .filter(SimRaftHost::leads)
        .max(Comparator.comparingInt(SimRaftHost::term));
  }

  List<SimRaftHost> followers() {
    return voters.stream().filter(voter -> !voter.leads()).toList();
  }

  /** Tries a request at the leader every 10 ms, and returns the time until one succeeds. */
  Duration retry(Function<SimRaftHost, BooleanSupplier> request) {
    var start = simulation.now();
    var attempts = new ArrayList<BooleanSupplier>();
    while (attempts.stream().noneMatch(BooleanSupplier::getAsBoolean)) {
      if (simulation.now().minus(start).compareTo(PATIENCE) > 0) {
        throw simulation.failure("no request succeeds", null);
      }
      leader().map(request).ifPresent(attempts::add);
      simulation.runFor(Duration.ofMillis(10));
    }
    return simulation.now().minus(start);
  }

  void commit(int entries) {
    for (int i = 0; i < entries; i++) {
      retry(SimRaftHost::write);
    }
  }

  /** Requires that a write and a read succeed, and that every running voter catches up. */
  void settle() {
    retry(SimRaftHost::write);
    retry(SimRaftHost::read);
    int confirmed = history.confirmed();
    await(
        "caught up",
        () -> voters.stream().allMatch(it -> !it.isUp() || it.replica.length() >= confirmed));
  }

  void await(String goal, BooleanSupplier reached) {
    simulation.runUntil(goal, PATIENCE, reached);
  }
}
