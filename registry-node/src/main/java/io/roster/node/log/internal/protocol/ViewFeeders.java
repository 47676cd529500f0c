package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.StateDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The voters that have fed a view since the majority last shared their state. If one of them has
 * diverged, the view may be wrong.
 */
final class ViewFeeders {
  private final PresentVoters present;
  private final Map<NodeName, Feeder> feeders = new HashMap<>();

  private static final class Feeder {
    long position;

    /** The last ones heard. They outlast the voter, which an operator may stop and empty. */
    List<StateDigest> digests = List.of();
  }

  ViewFeeders(PresentVoters present) {
    this.present = present;
  }

  /** The voter has brought the view to this position. */
  void fed(NodeName voter, long position) {
    feeders.computeIfAbsent(voter, _ -> new Feeder()).position = position;
  }

  void clear() {
    feeders.clear();
  }

  /** Returns whether a feeder is outvoted, or has had another state than the view's source. */
  boolean review(Optional<Status> source) {
    var votes = new DigestVotes(present);
    List<StateDigest> ofSource = source.map(Status::digests).orElse(List.of());
    for (var entries = feeders.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      Feeder feeder = entry.getValue();
      Optional<Status> status = present.of(entry.getKey());
      if (status.filter(votes::isOutvoted).isPresent()
          || StateDigest.differ(feeder.digests, ofSource)) {
        return true;
      }
      status.map(Status::digests).filter(it -> !it.isEmpty()).ifPresent(it -> feeder.digests = it);
      if (status.filter(it -> votes.isConfirmed(it, feeder.position)).isPresent()) {
        entries.remove();
      }
    }
    return false;
  }
}
