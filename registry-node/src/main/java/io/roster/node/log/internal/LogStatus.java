package io.roster.node.log.internal;

import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Optional;

/**
 * The voters as one node sees them.
 *
 * @param leader a hint: for a moment, two nodes can each see themselves here
 * @param voters all named voters, by name
 */
public record LogStatus(Optional<NodeName> leader, List<Seat> voters) {

  /** What a voter does for the log. */
  public enum Role {
    ABSENT,
    /** Present, but without a vote: it is empty, catches up, or cannot use its disk. */
    JOINING,
    VOTING
  }

  /**
   * One voter.
   *
   * @param lag the number of committed entries that it lacks, or zero without a leader
   * @param trouble what is wrong with its disk or its log, or empty
   */
  public record Seat(NodeName name, Role role, long lag, String trouble) {}

  /** The absent or troubled voters, while there is no leader. */
  public List<NodeName> waitingFor() {
    return voters.stream()
        .filter(it -> leader.isEmpty() && (it.role == Role.ABSENT || !it.trouble.isEmpty()))
        .map(Seat::name)
        .toList();
  }
}
