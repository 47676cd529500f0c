package io.roster.node.log.internal.protocol;

import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.StateDigest;
import io.roster.node.log.internal.message.VoterId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares the digests of the present voters. A voter that is absent, or has no digest of the same
 * index and scheme, counts for neither side.
 */
public record DigestVotes(PresentVoters present) {
  /** The first digest that most voting members have, and that contradicts one of this voter. */
  public Optional<StateDigest> against(Status voter) {
    return present.all().stream()
        .flatMap(it -> it.digests().stream())
        .filter(it -> it.contradicts(voter.digests()) && hasMajority(it, voter))
        .findFirst();
  }

  /** Whether the majority has another state, even if the voter does not know that yet. */
  public boolean isOutvoted(Status voter) {
    return voter.hasDiverged() || against(voter).isPresent();
  }

  /** Whether the voter is outvoted, or differs from another voter that is not. */
  boolean differs(Status voter) {
    return isOutvoted(voter)
        || present.all().stream()
            .anyMatch(it -> StateDigest.differ(it.digests(), voter.digests()) && !isOutvoted(it));
  }

  /** Whether the majority has shared this voter's state at that position or later. */
  boolean isConfirmed(Status voter, long position) {
    return voter.digests().stream()
        .anyMatch(it -> it.position() >= position && hasMajority(it, voter));
  }

  private boolean hasMajority(StateDigest digest, Status voter) {
    Predicate<VoterId> shares =
        id ->
            present.has(id)
                && present.of(id.name()).map(Status::digests).orElse(List.of()).contains(digest);
    return voter.disk().filter(it -> it.committed().isMajority(shares)).isPresent();
  }
}
