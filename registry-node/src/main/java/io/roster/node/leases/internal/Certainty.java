package io.roster.node.leases.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Ticker;
import io.roster.net.internal.Waits;
import io.roster.net.membership.Membership;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.internal.search.OwnerSearch;
import io.roster.node.names.internal.table.Doubts;
import io.roster.node.names.internal.table.LostNames;
import io.roster.node.names.internal.table.NameSpan;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.quorum.internal.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Whether a name that this node's table lacks is really gone. Thread-safe.
 *
 * <p>If the quorum is enabled, the node must hold it and have no {@link Doubts}. A read also waits
 * if it covers a worker or a group that was dropped with a node that may hold the quorum. Each read
 * passes a test, {@code isDoubted}, for what it covers.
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

  private final Tenure quorum;
  private final Membership membership;
  private final NodeName self;
  private final Replica replica;
  private final Doubts doubts;
  private final LostNames groups;
  private final SickNodes sick;
  private final Ticker clock;
  private volatile long caughtUpNanos;

  /** Whether the quorum was held and is not now, as far as the listener has been told. */
  private volatile boolean isLost;

  /** Confined to the listener. */
  private boolean wasHeld;

  /** {@code onLost} runs when the node loses the quorum, and must not block. */
  Certainty(
      ProcessSystem system, Membership membership, Replica replica, Ticker clock, Runnable onLost) {
    this.clock = clock;
    this.membership = membership;
    this.replica = replica;
    self = system.node().name();
    doubts = replica.table.doubts;
    groups = LostNames.ofGroups(system);
    sick = SickNodes.of(system);
    quorum = Tenure.of(system);
    caughtUpNanos = clock.nowNanos();
    wasHeld = quorum.isHeld();
    var _ = quorum.onChange(() -> onQuorum(onLost));
    followHolders();
  }

  private synchronized void followHolders() {
    groups.follow(quorum.status().otherHolders());
    replica.workers.lost.follow(quorum.status().otherHolders());
  }

  private void onQuorum(Runnable onLost) {
    followHolders();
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
  boolean isCertain(BooleanSupplier isDoubted) {
    return isCertain() && !(quorum.isEnabled() && isDoubted.getAsBoolean());
  }

  /** Whether only single names can be in doubt. */
  boolean isCertain() {
    return isInformed() && (!quorum.isEnabled() || doubts.hasOutlivedDeaths());
  }

  /** Enough for a caller that has just reached a majority of the voters. */
  boolean isInformed() {
    return !quorum.isEnabled()
        || (!isLost
            && clock.nowNanos() - caughtUpNanos >= 0
            && doubts.isInformed(clock.nowNanos())
            && quorum.isHeld());
  }

  boolean doubts(NameSpan span) {
    return doubts.covers(span) || replica.workers.doubts(span);
  }

  boolean doubtsGroup(String group) {
    return groups.covers(NameSpan.of(group), node -> !hasNamesOf(node), _ -> true);
  }

  /** Whether the name may have an owner that a search, begun at {@code startNanos}, has missed. */
  boolean doubtsMiss(ProcessName name, OwnerSearch.Result miss, long startNanos) {
    return doubts(NameSpan.of(name.value()))
        // The majority goes on registering while a node that is cut off still has its lease.
        || (!miss.isConfirmed() && !doubts.isRenewedSince(startNanos));
  }

  /** Whether a lasting doubt is the fault of a sick node, so that other nodes would share it. */
  boolean blamesAnother() {
    return !sick.isAside(self) && !sick.aside().isEmpty();
  }

  Duration sinceCaughtUp() {
    return Duration.ofNanos(clock.nowNanos() - caughtUpNanos);
  }

  private boolean hasNamesOf(NodeId node) {
    return membership
            .member(node.name())
            .filter(it -> it.id().equals(node) && it.isUp())
            .isPresent()
        && replica.table.isComplete(node);
  }

  /** Waits until the node is certain or lacks the quorum, for at most {@link #DOUBT_MAX}. */
  void await(BooleanSupplier isDoubted) throws InterruptedException {
    var _ = Waits.poll(() -> isCertain(isDoubted) || !hasQuorum(), POLL, DOUBT_MAX);
  }

  /** Waits like {@link #await}, and reads again if a doubt arises meanwhile. */
  <T> T read(Supplier<T> table, BooleanSupplier isDoubted) {
    var found = new ArrayList<T>(1);
    try {
      var _ =
          Waits.poll(
              () -> {
                readIfCertain(table, isDoubted).ifPresent(found::add);
                return !found.isEmpty() || !hasQuorum();
              },
              POLL,
              DOUBT_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return found.stream().findFirst().orElseThrow(() -> new CannotKnowException(refusal()));
  }

  <T> Optional<T> readIfCertain(Supplier<T> table, BooleanSupplier isDoubted) {
    return isCertain(isDoubted)
        ? Optional.of(table.get()).filter(_ -> isCertain(isDoubted))
        : Optional.empty();
  }

  Failed refusal() {
    return hasQuorum() ? INCOMPLETE : NO_QUORUM;
  }
}
