package io.roster.node.leases.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.time.Ticker;
import io.roster.net.internal.Waits;
import io.roster.net.membership.Membership;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.names.GlobalNames;
import io.roster.node.quorum.internal.QuorumLease;
import java.time.Duration;

/**
 * Whether a name that this node's table lacks is really gone. Thread-safe.
 *
 * <p>If the quorum is enabled, the node must hold it, and have the names of all others that may
 * hold it. Gossip can declare those dead while the quorum lease still runs, and then the node
 * cannot tell their crash from being cut off. That doubt ends within seconds: either their quorum
 * leases run out, or its own.
 */
final class Certainty {
  static final Failed NO_QUORUM =
      new Failed(Problem.UNAVAILABLE, "the node lacks the quorum, and cannot know all names");
  private static final Failed INCOMPLETE =
      new Failed(Problem.UNAVAILABLE, "the node does not have the names of all others");

  /** Longer than the quorum lease of a crashed node. */
  static final Duration DOUBT_MAX = Duration.ofSeconds(5);

  static final Duration POLL = Duration.ofMillis(50);

  /** After a pause, the table looks complete before the peers have sent what it has missed. */
  private static final Duration CATCH_UP = Duration.ofSeconds(1);

  private final QuorumLease quorum;
  private final Membership membership;
  private final GlobalNames names;
  private final Ticker clock;
  private volatile long caughtUpNanos;

  /** Whether the quorum was held and is not now, as far as the listener has been told. */
  private volatile boolean isLost;

  /** Confined to the listener. */
  private boolean wasHeld;

  /** {@code onLost} runs when the node loses the quorum, and must not block. */
  Certainty(
      QuorumLease quorum, Membership membership, GlobalNames names, Ticker clock, Runnable onLost) {
    this.clock = clock;
    this.membership = membership;
    this.names = names;
    this.quorum = quorum;
    caughtUpNanos = clock.nowNanos();
    wasHeld = quorum.isHeld();
    var _ = quorum.onChange(() -> onQuorum(onLost));
  }

  private void onQuorum(Runnable onLost) {
    boolean isHeld = quorum.status().isHeld();
    if (wasHeld && !isHeld) {
      isLost = true;
      onLost.run();
    } else if (isLost && isHeld) {
      caughtUpNanos = clock.nowNanos() + CATCH_UP.toNanos();
      isLost = false;
    }
    wasHeld = isHeld;
  }

  /** Also true if the quorum is not enabled. */
  boolean hasQuorum() {
    return quorum.isHeld();
  }

  /** Ask before and after reading the table, because it can change in between. */
  boolean isCertain() {
    return !quorum.isEnabled()
        || (!isLost
            && clock.nowNanos() - caughtUpNanos >= 0
            && quorum.status().otherHolders().stream().allMatch(this::hasNamesOf)
            && quorum.isHeld());
  }

  Duration sinceCaughtUp() {
    return Duration.ofNanos(clock.nowNanos() - caughtUpNanos);
  }

  private boolean hasNamesOf(NodeId node) {
    return membership
            .member(node.name())
            .filter(it -> it.id().equals(node) && it.isUp())
            .isPresent()
        && names.hasClaimsOf(node);
  }

  /** Waits until the node is certain or lacks the quorum, for at most {@link #DOUBT_MAX}. */
  void await() throws InterruptedException {
    var _ = Waits.poll(() -> isCertain() || !hasQuorum(), POLL, DOUBT_MAX);
  }

  Failed refusal() {
    return hasQuorum() ? INCOMPLETE : NO_QUORUM;
  }
}
