package io.roster.node.log.internal.voter;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.roster.node.log.internal.message.LogMessage.Raft;
import io.roster.node.log.internal.message.RaftPacket;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.protocol.PresentVoters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Works around the faults of MicroRaft 0.9 in its messages. {@code RaftTrapsTest} and {@code
 * FarVotersTest} have the cases.
 */
final class RaftRepairs {
  /** A copy of fewer bytes costs less than the round trip that it may save. */
  private static final int LARGE_BYTES = 4096;

  private final RaftNodeImpl node;
  private final RaftState state;

  /** The acknowledgements of the leader's uncommitted entry: at most one for each voter. */
  private final Map<RaftEndpoint, RaftMessage> held = new LinkedHashMap<>();

  /** The number of the large request that each follower has yet to answer. */
  private final Map<RaftEndpoint, Long> unanswered = new LinkedHashMap<>();

  private long firstIndex = Long.MAX_VALUE;
  private boolean hasYielded;
  private @Nullable VoteRequest lastVoteRequest;

  RaftRepairs(RaftNodeImpl node) {
    this.node = node;
    state = node.state();
  }

  /** Call it before a new leader appends its first entry. */
  void elected() {
    firstIndex = state.log().lastLogOrSnapshotIndex() + 1;
    held.clear();
    unanswered.clear();
  }

  void sending(VoterId to, RaftMessage message) {
    if (message instanceof PreVoteRequest) {
      hasYielded = false;
    } else if (message instanceof VoteRequest request) {
      lastVoteRequest = request;
    } else if (message instanceof PreVoteResponse reply && reply.isGranted()) {
      // Two voters that ask at the same time would split the vote. The first name goes ahead.
      hasYielded |= to.name().compareTo(((VoterId) reply.getSender()).name()) < 0;
    }
  }

  /**
   * The library repeats a request after 100 ms, and on a slow link the copies would delay all that
   * follows. A link keeps the order, so the reply to an empty repeat shows if entries were lost.
   */
  RaftPacket withoutCopies(VoterId to, RaftPacket packet) {
    if (packet instanceof RaftPacket.Append request) {
      if (request.bytes() < LARGE_BYTES) {
        unanswered.remove(to); // the numbers begin again when a member returns
      } else if (unanswered.putIfAbsent(to, request.getFlowControlSequenceNumber()) != null) {
        return request.withoutEntries();
      }
    }
    return packet;
  }

  private void answered(RaftEndpoint follower, long number) {
    if (number >= unanswered.getOrDefault(follower, Long.MAX_VALUE)) {
      unanswered.remove(follower);
    }
  }

  /** The library asks once in a term, so a voter that returns would wait for the next one. */
  void repeatVoteRequest(PresentVoters present) {
    if (state.candidateState() == null || lastVoteRequest == null) {
      return;
    }
    for (RaftEndpoint member : state.remoteVotingMembers()) {
      if (present
          .of(((VoterId) member).name())
          .filter(it -> it.term() < state.term())
          .isPresent()) {
        node.send(member, lastVoteRequest);
      }
    }
  }

  void deliver(Raft raft) {
    boolean isToLeader = state.leaderState() != null && raft.message().getTerm() == state.term();
    switch (raft.message()) {
      case AppendEntriesSuccessResponse ack when isToLeader -> {
        answered(ack.getSender(), ack.getFlowControlSequenceNumber());
        endBackoff(ack);
        awaitMajority(ack);
      }
      case AppendEntriesFailureResponse refusal when isToLeader -> {
        answered(refusal.getSender(), refusal.getFlowControlSequenceNumber());
        skipProbes(refusal, raft.stored());
      }
      // The library would ask for its own next term forever.
      case PreVoteResponse refusal when refusal.getTerm() > state.term() + 1 ->
          node.toFollower(refusal.getTerm());
      // The library would count a late reply for the present term toward the next.
      case PreVoteResponse reply when hasYielded || reply.getTerm() <= state.term() -> {}
      case RaftPacket.Compacted notice -> node.handle(notice.heartbeat());
      default -> node.handle(raft.message());
    }
  }

  /**
   * The library repeats a request after 100 ms, and then waits for the reply to the repeat. Each
   * commit that takes longer would delay the next.
   */
  private void endBackoff(AppendEntriesSuccessResponse ack) {
    FollowerState follower = state.leaderState().getFollowerStateOrNull(ack.getSender());
    if (follower != null && ack.getLastLogIndex() == state.log().lastLogOrSnapshotIndex()) {
      follower.resetRequestBackoff();
    }
  }

  /**
   * The library commits with half of an even number of voters, and the loss of those disks would
   * lose the entry. So it gets the acknowledgements only when they are a strict majority. A leader
   * has at most one uncommitted entry of its own term.
   */
  private void awaitMajority(AppendEntriesSuccessResponse ack) {
    if (state.logReplicationQuorumSize() == state.leaderElectionQuorumSize()
        || ack.getLastLogIndex() < Math.max(firstIndex, state.commitIndex() + 1)
        || !state.isVotingMember(ack.getSender())) {
      node.handle(ack);
    } else {
      held.put(ack.getSender(), ack);
    }
  }

  /** For a leader, after each input. Its own sync can be what completes the majority. */
  void releaseMajority() {
    if (held.isEmpty()) {
      return;
    }
    boolean hasSynced =
        state.leaderState().flushedLogIndex() == state.log().lastLogOrSnapshotIndex();
    if (held.size() + (hasSynced ? 1 : 0) >= state.leaderElectionQuorumSize()) {
      var acks = List.copyOf(held.values());
      held.clear();
      acks.forEach(node::handle);
    }
  }

  /** The library keeps a leader that hears from half of the voters, or from learners instead. */
  void stepDownWithoutMajority() {
    if (state.leaderState() == null
        || (state.memberCount() == state.votingMemberCount() && state.memberCount() % 2 == 1)) {
      return;
    }
    long since = node.getClock().millis() - RaftTiming.TIMEOUT_SECONDS * 1000L;
    var replies = state.leaderState().responseTimestamps();
    long heard =
        state.remoteVotingMembers().stream()
            .filter(it -> replies.getOrDefault(it, Long.MIN_VALUE) > since)
            .count();
    if (heard + 1 < state.leaderElectionQuorumSize()) {
      node.toFollower(state.term());
    }
  }

  /** The library would take a round trip for each entry that the follower lacks. */
  private void skipProbes(AppendEntriesFailureResponse refusal, long lastIndex) {
    FollowerState follower = state.leaderState().getFollowerStateOrNull(refusal.getSender());
    if (follower != null && follower.matchIndex() == 0 && lastIndex + 1 < follower.nextIndex()) {
      follower.nextIndex(lastIndex + 1);
      node.handle(refusal);
      node.sendAppendEntriesRequest(refusal.getSender());
    } else {
      node.handle(refusal);
    }
  }
}
