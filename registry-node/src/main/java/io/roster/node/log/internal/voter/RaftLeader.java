package io.roster.node.log.internal.voter;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.model.log.BaseLogEntry;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.core.time.Timers;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.RaftPacket;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.protocol.ListSettling;
import io.roster.node.log.internal.protocol.NextEntry;
import io.roster.node.log.internal.protocol.SeatRules;
import io.roster.node.log.internal.protocol.VoterDistances;
import io.roster.node.log.wire.LogCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * One term of a leader. It has one uncommitted entry at a time, so load makes the entries larger,
 * and a change of seats never overlaps a hand-over.
 */
final class RaftLeader {
  /** How long entries wait for a successor, and how soon a failed hand-over is repeated. */
  private static final long HAND_OVER_NANOS = 300_000_000L;

  private static final long HAND_OVER_PERIOD_NANOS = 1_500_000_000L;

  final CommitNotices notices;
  private final RaftNodeImpl node;
  private final Scheduler clock;
  private final Executor turn;
  private final NextEntry next;
  private final ListSettling settling = new ListSettling();
  private Optional<Seats> change = Optional.empty();
  private List<VoterId> successors = List.of();
  private boolean isHandOverDue;
  private long handOverNanos;
  private Timers.Scheduled wakeUp = () -> false;

  /** A member that has reached the previous review's commit index has caught up. */
  private long reviewedIndex = Long.MAX_VALUE;

  RaftLeader(RaftNodeImpl node, Scheduler clock, Executor turn) {
    this.node = node;
    this.clock = clock;
    this.turn = turn;
    notices = new CommitNotices(node, clock, turn);
    next = new NextEntry(clock.nowNanos());
    handOverNanos = clock.nowNanos() - HAND_OVER_PERIOD_NANOS;
  }

  void add(Batch batch) {
    next.add(batch, clock.nowNanos());
  }

  void review(
      SeatRules rules,
      VoterDistances distances,
      boolean givesWay,
      boolean holdsTime,
      long untilDueNanos) {
    next.holdTime(holdsTime);
    long now = clock.nowNanos();
    next.checkDue(untilDueNanos, now);
    change = rules.nextChange(this::hasCaughtUp, settling.review(rules, now));
    boolean leaves = givesWay || !rules.change().target().contains(rules.own().id().name());
    if (now - handOverNanos >= HAND_OVER_PERIOD_NANOS) {
      successors =
          rules.successors().stream()
              .filter(it -> leaves || (distances.isNearer(it.name()) && hasCaughtUp(it)))
              .toList();
      isHandOverDue = !successors.isEmpty();
    }
    reviewedIndex = node.state().commitIndex();
  }

  private boolean hasCaughtUp(VoterId member) {
    return acknowledged(member) >= reviewedIndex;
  }

  /** Takes the next step, if the last entry is committed. */
  void proceed() {
    BaseLogEntry last = node.state().log().lastLogOrSnapshotEntry();
    if (node.state().commitIndex() < last.getIndex()) {
      return;
    }
    long now = clock.nowNanos();
    next.committed(now);
    wakeUp.cancel();
    if (isHandOverDue) { // Only now, or a slow sync could use up the wait.
      isHandOverDue = false;
      handOverNanos = now;
    }
    if (now - handOverNanos < HAND_OVER_NANOS) {
      successors.stream()
          .filter(it -> acknowledged(it) == last.getIndex())
          .findFirst()
          .ifPresent(it -> handOver(it, last));
    } else if (change.isPresent()
        && change.get().index() == node.getCommittedMembers().getLogIndex()) {
      var _ = node.replicate(change.get().at(last.getIndex() + 1));
    } else if (next.isReady(now)) {
      var _ = node.replicate(LogCodec.STEPS.encode(next.take(now)));
    } else if (next.delayNanos(now) > 0) {
      // Each turn ends here.
      wakeUp = clock.after(Duration.ofNanos(next.delayNanos(now)), () -> turn.execute(() -> {}));
    }
  }

  /** The library's own transfer blocks all writes if its target loses its seat. */
  private void handOver(VoterId successor, BaseLogEntry last) {
    successors = List.of();
    var head =
        new RaftPacket.Head(
            (Long) node.getGroupId(), (VoterId) node.getLocalEndpoint(), last.getTerm());
    node.send(successor, new RaftPacket.TakeOver(head, last.getIndex(), last.getTerm()));
  }

  /** Counts as a reply that acknowledges no request. */
  void heard(NodeName follower) {
    for (var member : node.state().leaderState().getFollowerStates().entrySet()) {
      if (((VoterId) member.getKey()).name().equals(follower)) {
        member.getValue().responseReceived(-1, node.getClock().millis());
      }
    }
  }

  long acknowledged(RaftEndpoint member) {
    FollowerState follower = node.state().leaderState().getFollowerStateOrNull(member);
    return follower == null ? 0 : follower.matchIndex();
  }

  Map<NodeName, Long> lags() {
    var lags = new TreeMap<NodeName, Long>();
    for (RaftEndpoint member : node.state().remoteMembers()) {
      lags.put(
          ((VoterId) member).name(),
          Math.max(0, node.state().commitIndex() - acknowledged(member)));
    }
    return lags;
  }
}
