package io.roster.node.fleet.internal.side;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.time.Ticker;
import io.roster.node.fleet.internal.store.NodeTable;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which nodes are guests of the memory store, and which member is this node's proxy if it
 * is one. Not thread-safe.
 *
 * <p>A guest has been excluded from the store's members, so nobody waits for its copies. It sends
 * its commands to a proxy, and so stays on the side and keeps its shards until it is a member
 * again. The store fences it by terms, as a database would.
 */
public final class StoreGuests {

  /** A guest may be silent for as long as a Hazelcast member. */
  private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

  /** The members can drop a node before its verdict has arrived here. */
  private static final long VERDICT_NANOS = Duration.ofSeconds(1).toNanos();

  /** After a short exclusion, a member may notice only later that it was dropped. */
  private static final long NOTICE_NANOS = 2 * SILENCE_NANOS;

  private static final long STEP_NANOS_MAX = Duration.ofMillis(500).toNanos();

  /** What it needs to know of the cluster. */
  public interface Cluster {
    NodeId self();

    long nowNanos();

    boolean isExcluded(NodeId node);

    /** Whether the node is up, and can be a guest or a proxy. */
    boolean takesPart(NodeId node);

    boolean isLinked(NodeId node);

    /** Whether the node has announced that its member has lost most others. */
    boolean isOutnumbered(NodeId node);
  }

  private final Cluster cluster;
  private final Ticker clock;

  /** When each former member was dropped. It counts as a guest until it can say that it is one. */
  private final Map<NodeId, Long> dropped = new HashMap<>();

  /** When each peer has last said that it is a guest of this store. */
  private final Map<NodeId, Long> heard = new HashMap<>();

  /** When each node was last seen excluded, for {@link #NOTICE_NANOS}. */
  private final Map<NodeId, Long> excluded = new HashMap<>();

  /** When each peer has last lost its link, for {@link #SILENCE_NANOS}. */
  private final Map<NodeId, Long> unlinked = new HashMap<>();

  private final ProxyChoice choice = new ProxyChoice();

  /** Of the store that this node has used last. */
  private Set<NodeId> members = Set.of();

  private Optional<NodeId> proxy = Optional.empty();

  /** The time in nanoseconds, without this node's own pauses. */
  private long now;

  private long ownVersion;
  private long version;
  private boolean isGuest;

  /** Whether this guest's own member has begun a merge. */
  private boolean isMerging;

  /**
   * Whether this node's own copies are from another side, so that their merge may change states.
   */
  private boolean hasDiverged;

  public StoreGuests(Cluster cluster) {
    this.cluster = cluster;
    clock = PauseDetector.awakeClock(cluster::nowNanos, STEP_NANOS_MAX);
  }

  public boolean isGuest() {
    return isGuest;
  }

  public Optional<NodeId> proxy() {
    return proxy;
  }

  public Set<NodeId> members() {
    return members;
  }

  /** The nodes that do not use their own copies, even if they are members. May include this one. */
  public Set<NodeId> guests() {
    return Set.copyOf(Sets.union(heard.keySet(), isGuest ? Set.of(cluster.self()) : Set.of()));
  }

  /** A peer is a guest of a store with these members. */
  public void onGuest(NodeId peer, Set<NodeId> itsMembers) {
    choice.onGuest(peer);
    if (!Collections.disjoint(itsMembers, members)) {
      heard.put(peer, now);
    }
  }

  /** Without a verdict, that peer is on another side if the members drop it now. */
  public void onLinkDown(NodeId peer) {
    if (members.contains(peer) || dropped.containsKey(peer)) {
      unlinked.put(peer, now);
    }
  }

  /** A peer is no guest, and has this store. */
  public void onMember(NodeId peer, NodeTable.Side store) {
    if (heard.remove(peer) != null) {
      dropped.put(peer, now);
    }
    choice.onView(peer, store, now);
  }

  /**
   * Returns the members and the guests; none while this node cannot use the store. The version
   * changes when this node's shards are those of another store.
   *
   * @param own the side of this node's own member
   */
  public NodeTable.Side update(NodeTable.Side own) {
    now = clock.nowNanos();
    noteMerge(own);
    noteExclusions();
    unlinked.values().removeIf(at -> now - at >= SILENCE_NANOS);
    isGuest = own.nodes().isEmpty() && (isGuest || excluded.containsKey(cluster.self()));
    isMerging &= isGuest;
    if (!isGuest) {
      choice.reset(now);
    }
    proxy = isGuest ? choice.choose(proxy, members, this::canServe) : Optional.empty();
    proxy.ifPresent(this::follow);
    if (!own.nodes().isEmpty()) {
      setMembers(own.nodes());
    }
    heard.entrySet().removeIf(it -> hasLapsed(it, SILENCE_NANOS));
    dropped.entrySet().removeIf(it -> hasLapsed(it, graceNanos(it.getKey())));
    var all = new HashSet<NodeId>();
    if (proxy.isPresent() || !own.nodes().isEmpty()) {
      Stream.of(members, guests(), dropped.keySet()).forEach(all::addAll);
    }
    return new NodeTable.Side(version, Set.copyOf(all));
  }

  /** A merge ends this node's shards, unless it joins the store in which they already are. */
  private void noteMerge(NodeTable.Side own) {
    isMerging |= own.version() != ownVersion;
    ownVersion = own.version();
    boolean joinsProxy =
        proxy.filter(it -> own.nodes().isEmpty() || own.nodes().contains(it)).isPresent();
    if (isMerging && (hasDiverged || !joinsProxy || choice.hasMerged(proxy.orElseThrow()))) {
      version++;
      isMerging = false;
      hasDiverged = false;
    }
  }

  private void noteExclusions() {
    Stream.of(Set.of(cluster.self()), members, dropped.keySet(), heard.keySet())
        .flatMap(Set::stream)
        .filter(cluster::isExcluded)
        .forEach(node -> excluded.put(node, now));
    excluded.values().removeIf(at -> now - at >= NOTICE_NANOS);
  }

  /** A sick member is dropped without its knowledge. One with a broken link leaves by itself. */
  private long graceNanos(NodeId former) {
    if (excluded.containsKey(former)) {
      return SILENCE_NANOS;
    }
    return cluster.isOutnumbered(former) || unlinked.containsKey(former) ? 0 : VERDICT_NANOS;
  }

  private boolean hasLapsed(Map.Entry<NodeId, Long> since, long nanos) {
    return now - since.getValue() >= nanos || !cluster.takesPart(since.getKey());
  }

  private boolean canServe(NodeId peer) {
    return cluster.isLinked(peer) && cluster.takesPart(peer) && !cluster.isExcluded(peer);
  }

  private void follow(NodeId peer) {
    if (!members.contains(peer) || choice.hasMerged(peer)) {
      version++;
      hasDiverged |= !members.isEmpty();
      choice.onOtherStore();
    }
    choice.membersOf(peer).ifPresent(this::setMembers);
  }

  private void setMembers(Set<NodeId> next) {
    Sets.difference(members, next).forEach(node -> dropped.put(node, now));
    members = next;
  }
}
