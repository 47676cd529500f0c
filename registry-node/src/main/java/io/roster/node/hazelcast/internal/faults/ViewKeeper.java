package io.roster.node.hazelcast.internal.faults;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.ViewGuard;
import io.roster.node.hazelcast.internal.ViewRepair;
import io.roster.node.hazelcast.internal.Views;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes Hazelcast's members follow gossip's: starts merges, and does what {@link ViewRepair}
 * decides. Any thread may ask it, and only the arbiter thread changes it.
 */
public final class ViewKeeper {

  private static final Logger LOG = Loggers.of(ViewKeeper.class);

  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  private final Quarantine quarantine;
  private final StoreGuards guards;

  private volatile Predicate<NodeName> isRelayed = _ -> false;
  private volatile ViewRepair repair;
  private @Nullable Thread search;

  public ViewKeeper(
      Membership membership,
      Ticker ticker,
      Duration rebuildAfter,
      Quarantine quarantine,
      StoreGuards guards) {
    this.membership = membership;
    this.ticker = ticker;
    this.self = membership.self().id();
    this.quarantine = quarantine;
    this.guards = guards;
    this.repair = ViewRepair.within(rebuildAfter);
  }

  public void relayed(Predicate<NodeName> isRelayed) {
    this.isRelayed = isRelayed;
  }

  public boolean isRelayed(NodeName peer) {
    return isRelayed.test(peer);
  }

  public boolean agrees() {
    return repair.differing().isEmpty();
  }

  public Duration disagreement() {
    return repair.lasting(ticker.nowNanos());
  }

  /** The member has stopped, and its search must not hold up that of the next. */
  public void ended() {
    repair = repair.ended(ticker.nowNanos());
    search = null;
  }

  /** No member is expected to run. */
  public void reset() {
    repair = ViewRepair.within(repair.bound());
  }

  /** The nodes missing from Hazelcast, if there is no other difference and names still work. */
  public Set<String> workingWithout(List<String> hazelcast) {
    var views = Views.compare(self, membership.members(), hazelcast);
    boolean works =
        ViewGuard.decidesNames(membership.members(), hazelcast) || cannotMerge(views(hazelcast));
    return works && views.gone().isEmpty() && views.strangers().isEmpty()
        ? views.missing()
        : Set.of();
  }

  public boolean mayMergeSoon(List<String> hazelcast) {
    return !views(hazelcast).missing().isEmpty() && workingWithout(hazelcast).isEmpty();
  }

  /** An ignored node is not missed. */
  private Views views(List<String> hazelcast) {
    var wanted =
        membership.members().stream()
            .filter(
                it -> !quarantine.ignores(it.id().name()) || hazelcast.contains(it.id().toString()))
            .toList();
    return Views.compare(self, wanted, hazelcast);
  }

  /** After a merge with a relayed node, writes would stall until one is excluded again. */
  private boolean cannotMerge(Views views) {
    return quarantine.isKeptOut()
        || views.missing().stream().map(Views::nameOf).anyMatch(isRelayed);
  }

  /**
   * Returns whether the member has to restart.
   *
   * @param others the members that it may merge with
   * @param shouldYield whether a merge would slow the names
   */
  public boolean align(
      HazelcastInternals member, Supplier<List<InetSocketAddress>> others, boolean shouldYield) {
    var hazelcast = member.members();
    var views = views(hazelcast);
    guards.onViews(membership.members(), hazelcast);
    boolean isOutnumbered = !ViewGuard.isMostOf(membership.members(), hazelcast);
    if (isOutnumbered != membership.self().metadata().arbiterOutnumbered()) {
      membership.updateMetadata(metadata -> metadata.withArbiterOutnumbered(isOutnumbered));
    }
    if (cannotMerge(views)) {
      repair = repair.ended(ticker.nowNanos());
    } else if (!views.missing().isEmpty()) {
      member.connect(others.get());
      // A third of the time until a rebuild is for the names, and the rest for the merge.
      if (!shouldYield || disagreement().compareTo(repair.bound().dividedBy(3)) > 0) {
        startMergeSearch(member);
      }
    }
    resumeHeartbeats(member, views);
    var step = repair.compare(views, ticker.nowNanos());
    // Being kept out is no disagreement, so its time starts with the end of the verdict.
    repair = quarantine.isKeptOut() ? ViewRepair.within(repair.bound()) : step.next();
    switch (step.action()) {
      case ViewRepair.Wait() -> {}
      case ViewRepair.Suspect(var nodes) -> {
        if (!Views.hasSuspect(membership.members(), hazelcast)) {
          member.suspect(nodes);
        }
      }
      case ViewRepair.Rebuild() -> {
        LOG.warn(
            "name store: Hazelcast sees {} and gossip {}, restarting the local member",
            hazelcast,
            views.expected());
        return true;
      }
    }
    return false;
  }

  /**
   * Two members that suspect each other send each other no heartbeats. The master would exclude one
   * of them even though their connection works again.
   */
  private void resumeHeartbeats(HazelcastInternals internals, Views views) {
    var silent = internals.silentMembers();
    internals.heartbeat(
        node ->
            silent.contains(node)
                && views.expected().contains(node)
                && !isRelayed.test(Views.nameOf(node)));
  }

  /** Runs one search at a time on its own thread, because a merge must not delay failover. */
  private void startMergeSearch(HazelcastInternals internals) {
    if (search != null && search.isAlive()) {
      return;
    }
    search =
        Thread.ofPlatform()
            .daemon()
            .name("arbiter-merge@" + self.name())
            .uncaughtExceptionHandler(
                (_, e) -> LOG.debug("name store: merge failed, will retry", e))
            .start(internals::searchOthers);
  }
}
