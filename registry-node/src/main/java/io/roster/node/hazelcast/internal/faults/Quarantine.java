package io.roster.node.hazelcast.internal.faults;

import com.google.common.collect.Maps;
import com.hazelcast.cluster.Address;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.Failover;
import io.roster.node.hazelcast.internal.Views;
import io.roster.node.health.internal.SickNodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Keeps {@link SickNodes#excluded} out of Hazelcast, as {@link AsideRule} decides. Thread-safe.
 *
 * <p>It needs nothing from a sick node. The others discard its packets, so its heartbeats clear no
 * suspicion, its lists evict nobody, and it can neither join nor merge. They accept its
 * connections, because Hazelcast would dial again without a pause.
 */
public final class Quarantine {

  private static final Logger LOG = Loggers.of(Quarantine.class);

  private final Membership membership;
  private final Ticker ticker;
  private final Failover failover;

  private volatile SickNodes sick = new SickNodes();
  private volatile Map<NodeName, Long> ignoredSinceNanos = Map.of();
  private volatile Map<Address, NodeName> addresses = Map.of();
  private volatile List<String> members = List.of();

  public Quarantine(Membership membership, Ticker ticker, Failover failover) {
    this.membership = membership;
    this.ticker = ticker;
    this.failover = failover;
  }

  public void follow(SickNodes verdicts) {
    sick = verdicts;
  }

  /**
   * Applies the verdict. Call it on the arbiter thread after any change, and while {@link
   * #isPending}.
   *
   * @param holders as in {@link AsideRule#ignored}
   */
  public void update(List<String> hazelcast, Supplier<List<Set<String>>> holders) {
    members = hazelcast;
    var rule = rule();
    Set<NodeName> ignored = rule.aside().isEmpty() ? Set.of() : rule.ignored(holders.get());
    var before = ignoredSinceNanos;
    ignoredSinceNanos = Maps.toMap(ignored, it -> before.getOrDefault(it, ticker.nowNanos()));
    addresses = ignored.isEmpty() ? Map.of() : addressesOf(ignored, rule.gossip());
    if (!ignored.equals(before.keySet())) {
      LOG.info(
          "name store: {} now ignores {}", rule.self(), ignored.isEmpty() ? "no node" : ignored);
    }
    var dropped = hazelcast.stream().filter(it -> ignored.contains(Views.nameOf(it))).toList();
    if (!dropped.isEmpty()) {
      failover.drop(dropped);
    }
    if (standsAside()) {
      failover.abandonOperations();
    }
  }

  /** Tells the others whether this node is set aside with the last copies of states. */
  public void announce(UnsharedWrites writes) {
    Member self = membership.self();
    boolean exist = sick.isExcluded(self.id().name()) && writes.exist(membership.members());
    if (exist != UnsharedWrites.areAnnouncedBy(self)) {
      membership.updateMetadata(metadata -> UnsharedWrites.announced(metadata, exist));
    }
  }

  /** Includes dead nodes, which may return at any time, unless another node has their address. */
  private static Map<Address, NodeName> addressesOf(Set<NodeName> nodes, List<Member> gossip) {
    var found = new HashMap<Address, NodeName>();
    for (Member member : gossip) {
      NodeName name = member.id().name();
      if (member.isUp() || nodes.contains(name)) {
        member
            .metadata()
            .arbiterAddress()
            .ifPresent(
                at -> found.merge(new Address(at), name, (old, _) -> member.isUp() ? name : old));
      }
    }
    found.values().retainAll(nodes);
    return found;
  }

  private AsideRule rule() {
    return new AsideRule(membership.self().id(), sick.excluded(), membership.members(), members);
  }

  /** Whether an excluded node still shares this member's cluster. */
  public boolean isPending() {
    return members.size() > 1 && members.stream().map(Views::nameOf).anyMatch(sick::isExcluded);
  }

  /** Whether this node leaves grants and writes to the others. */
  public boolean standsAside() {
    return !sick.excluded().isEmpty()
        && sick.isExcluded(membership.self().id().name())
        && rule().standsAside();
  }

  public boolean isKeptOut() {
    return rule().isKeptOut();
  }

  /** Runs for each packet. */
  public boolean ignores(Address sender) {
    NodeName node = addresses.get(sender);
    return node != null && ignores(node);
  }

  /** Ends with the verdict, even while a join blocks the arbiter thread. */
  public boolean ignores(NodeName node) {
    return ignoredSinceNanos.containsKey(node) && sick.isExcluded(node);
  }

  boolean hasIgnored(NodeName node, Duration atLeast) {
    Long since = ignoredSinceNanos.get(node);
    return since != null && ticker.nowNanos() - since >= atLeast.toNanos();
  }
}
