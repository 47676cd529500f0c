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

  /** The acknowledgements of a new leader's first entry: at most one for each voter. */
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
   * The library commits with two of four voters. The other two can then elect a former leader whose
   * log has an uncommitted change of seats. A majority with an entry of the new term prevents that.
   */
  private void awaitMajority(AppendEntriesSuccessResponse ack) {
    if (state.commitIndex() >= firstIndex
        || ack.getLastLogIndex() < firstIndex
        || !state.isVotingMember(ack.getSender())) {
      node.handle(ack);
      return;
    }
    held.put(ack.getSender(), ack);
    if (held.size() + 1 >= state.leaderElectionQuorumSize()) {
      held.values().forEach(node::handle);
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
