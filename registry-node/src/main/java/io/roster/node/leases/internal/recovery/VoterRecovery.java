package io.roster.node.leases.internal.recovery;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Rule RECOVER: a voter starts without the records that its earlier run has acknowledged. Its vote
 * is safe again when it has those of one other member of every majority, or when the holders of all
 * that it has forgotten must have given up.
 *
 * <p>No voter can tell whether an absent one has crashed, or is cut off with the only copy of a
 * lease. The wait would stop a cluster for an hour, so a voter waits only if the operator has
 * limited the time to live. Otherwise it warns.
 */
public final class VoterRecovery {
  private static final Logger LOG = Loggers.of(VoterRecovery.class);
  private static final String OPTION = "roster.quorum.longest-lease";

  private final NodeName self;
  private final Set<NodeName> voters;
  private final Optional<Duration> longestLease;
  private final long startNanos;

  /** The voters that have sent their records while their own vote counted. */
  private final Set<NodeName> sources = new TreeSet<>();

  /** Those whose vote does not count yet, among this node and the linked ones. */
  private final Set<NodeName> recovering = new TreeSet<>();

  private boolean hasWarned;

  public VoterRecovery(
      NodeName self, Set<NodeName> voters, Optional<Duration> longestLease, long startNanos) {
    this.self = self;
    this.voters = voters;
    this.longestLease = longestLease;
    this.startNanos = startNanos;
    synced(self, true);
  }

  public boolean waitsForRecords() {
    return longestLease.isPresent();
  }

  public boolean isRecovering(NodeName node) {
    return recovering.contains(node);
  }

  /** All records of a node have arrived. */
  public void synced(NodeName node, boolean isRecovering) {
    if (voters.contains(node)) {
      recovering.remove(node);
      (isRecovering ? recovering : sources).add(node);
    }
  }

  public void unlinked(NodeName node) {
    recovering.remove(node);
  }

  /** Call it when this voter has the records of all nodes that it reaches, until it succeeds. */
  public boolean tryFinish(long nowNanos) {
    // The rest, with this voter, is then no majority.
    boolean isWhole = 2 * sources.size() >= voters.size();
    // The clocks of this node and of a holder may each be 5 % off.
    long waitNanos = longestLease.orElse(Duration.ZERO).toNanos() / 95 * 105;
    if (!isWhole && nowNanos - startNanos < waitNanos) {
      if (!hasWarned) {
        LOG.warn("{}. It lacks those of {}", obstacle().orElseThrow(), missing());
      }
      hasWarned = true;
      return false;
    }
    if (hasWarned) {
      LOG.info("voter {} takes part in grants again", self);
    } else if (!isWhole && !waitsForRecords() && !sources.isEmpty()) {
      LOG.warn(
          "voter {} goes on without the records of {}. If a client's lease is known only there, its names can be granted twice. Set {} to wait instead",
          self,
          missing(),
          OPTION);
    }
    recovering.remove(self);
    return true;
  }

  /** Why requests may fail now, and the remedy. */
  public Optional<String> obstacle() {
    return longestLease
        .filter(_ -> !recovering.isEmpty())
        .map(
            longest ->
                ("voter %s has started and waits for the records of leases: start or reconnect"
                        + " the other voters, or wait about %d s from its start (%s)")
                    .formatted(
                        recovering.contains(self) ? self : recovering.iterator().next(),
                        longest.toSeconds() * 105 / 95,
                        OPTION));
  }

  /** Adds the {@link #obstacle} to a failure that it may have caused. */
  public RegistryReply explain(RegistryReply reply) {
    if (reply instanceof Failed failed
        && (failed.problem() == Problem.UNAVAILABLE || failed.problem() == Problem.UNKNOWN)) {
      return obstacle()
          .map(why -> new Failed(failed.problem(), failed.detail() + "; " + why))
          .orElse(failed);
    }
    return reply;
  }

  private Set<NodeName> missing() {
    return Set.copyOf(Sets.difference(voters, Sets.union(sources, Set.of(self))));
  }
}
