package io.roster.testkit.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the acknowledgements of a leader's first entry until a majority has it.
 *
 * <p>MicroRaft commits with two of four voters. The other two can then elect a former leader whose
 * log has an uncommitted change of members. A majority with an entry of the new term prevents that.
 */
final class FirstCommit {
  /** At most one for each voter. */
  private final Map<RaftEndpoint, RaftMessage> held = new LinkedHashMap<>();

  private int term;
  private long firstIndex;
  private boolean hasMajority = true;

  void sent(RaftMessage message) {
    if (message.getTerm() <= term) {
      return;
    }
    // A leader's first request names the end of the log that it was elected with.
    if (message instanceof AppendEntriesRequest request) {
      term = request.getTerm();
      firstIndex = request.getPreviousLogIndex() + 1;
      hasMajority = false;
      held.clear();
    }
  }

  /** Returns the messages that the library may handle now. */
  List<RaftMessage> received(RaftMessage message, Collection<RaftEndpoint> voters) {
    if (!hasMajority
        && message instanceof AppendEntriesSuccessResponse ack
        && ack.getTerm() == term
        && ack.getLastLogIndex() >= firstIndex
        && voters.contains(ack.getSender())) {
      held.put(ack.getSender(), ack);
      hasMajority = held.size() + 1 > voters.size() / 2;
      return hasMajority ? List.copyOf(held.values()) : List.of();
    }
    return List.of(message);
  }
}
