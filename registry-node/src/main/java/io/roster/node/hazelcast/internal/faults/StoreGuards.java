package io.roster.node.hazelcast.internal.faults;

import com.google.common.collect.Sets;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.Exclusions;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.ReturnedNodes;
import io.roster.node.hazelcast.internal.ViewGuard;
import io.roster.node.hazelcast.internal.Views;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Says why this member's results must not be used, or null if they may be. Thread-safe. */
public final class StoreGuards {

  private static final String ASIDE = "this node is set aside";

  public final ReturnedNodes returned;

  private final Membership membership;
  private final Supplier<@Nullable HazelcastInstance> instance;
  private final Quarantine quarantine;
  private final Exclusions exclusions;
  private final ViewGuard names;
  private final ViewGuard workers;

  public StoreGuards(
      Membership membership,
      Ticker ticker,
      Supplier<@Nullable HazelcastInstance> instance,
      Quarantine quarantine) {
    this.membership = membership;
    this.instance = instance;
    this.quarantine = quarantine;
    this.returned = new ReturnedNodes(ticker);
    this.exclusions = new Exclusions(ticker);
    this.names = new ViewGuard(membership, instance, this::decidesNames);
    this.workers = new ViewGuard(membership, instance, ViewGuard::isMostOf);
  }

  /** Called when a view has changed, before the next operation uses it. */
  private boolean decidesNames(List<Member> gossip, Collection<String> hazelcast) {
    onViews(gossip, hazelcast);
    return ViewGuard.decidesNames(gossip, hazelcast);
  }

  /**
   * A node that has been aside for a while has no copies, so the next exclusion is a single one.
   */
  void onViews(List<Member> gossip, Collection<String> hazelcast) {
    var views = Views.compare(membership.self().id(), gossip, List.copyOf(hazelcast));
    exclusions.update(
        Set.copyOf(hazelcast),
        Sets.filter(
            views.missing(), it -> !quarantine.hasIgnored(Views.nameOf(it), Exclusions.WAIT)));
  }

  public @Nullable String ofNames() {
    String reason = quarantine.standsAside() ? ASIDE : names.get();
    return reason == null && exclusions.areRecent()
        ? "Hazelcast has just excluded several nodes"
        : reason;
  }

  /** A merge saves the records after the cluster has left its active state. */
  public @Nullable String ofWorkers() {
    if (quarantine.standsAside()) {
      return ASIDE;
    }
    String reason = workers.get();
    try {
      var active =
          HazelcastInternals.ifRunning(instance.get()).filter(HazelcastInternals::isActive);
      if (active.isEmpty()) {
        return reason == null ? "Hazelcast is merging" : reason;
      }
      boolean isSplitEnding =
          reason != null
              && membership.isInContact()
              && returned.isMostOfOthers(membership.members(), active.get().members());
      return isSplitEnding ? null : reason;
    } catch (HazelcastInstanceNotActiveException e) {
      return reason;
    }
  }
}
