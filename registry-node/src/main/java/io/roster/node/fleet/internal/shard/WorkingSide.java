package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.internal.call.OnceCalls;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The nodes that run workers, as one node sees them. With a database, the {@link Witness} chooses
 * them. With the memory store, they are the nodes that share its copies. Confined to its node's
 * thread, except for the public getters and {@link #heeds}.
 */
public final class WorkingSide {

  /** Nothing blocks. */
  public interface Host {

    /**
     * Empty with a database. The memory store splits with the cluster, and each side works, unless
     * there are {@link #voters}. Its side has the meaning of {@code MemoryPartitions.side}.
     */
    default Optional<NodeTable.Side> sideOfStore() {
      return Optional.empty();
    }

    /** Empty with a database, or without a quorum in the options. */
    default Optional<Voters> voters() {
      return Optional.empty();
    }

    /** The voters in the options, on any store. */
    default Set<NodeName> voterNames() {
      return Set.of();
    }

    /** That of the database. Only queries use it. */
    NodeTable nodeTable();

    /** This node's row. */
    NodeTable.Presence presence(Set<NodeId> reaches, long beats);

    /** Whether this incarnation has announced that it leaves the cluster, which is final. */
    boolean hasLeft(NodeId node);

    /** Lets gossip try a node that uses the store, and is no member. */
    void meet(NodeTable.Presence stranger);

    /** An older node writes to another database with the same id, so one of the two is a copy. */
    void onOtherDatabase(NodeId peer);
  }

  /** A crash of the database loses fewer beats than this. */
  private static final int BEATS_LOST_MAX = 25;

  /** How long the row of a peer may lack its beats, and a node may keep its shards outside. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();

  /** What an older node has said about its row, and when. */
  private record Claim(long beats, long nanos) {}

  private final ShardNode node;
  private final ShardNode.Host host;
  private final Witness witness;
  final StoreMajority majority;

  /** The other nodes that are up. */
  private final Set<NodeId> reached = new HashSet<>();

  /** The nodes of other sides whose announcements this one has dropped. */
  private final Set<NodeId> unheeded = ConcurrentHashMap.newKeySet();

  /** Those that this node has not found in its database. It opens nothing meanwhile. */
  private final Map<NodeId, Claim> claims = new HashMap<>();

  private volatile Standing standing = Standing.JOINING;
  private volatile boolean isStoreAway;
  private volatile boolean hasStrangers = true;
  private volatile Set<NodeId> nodes = Set.of();
  private long version;

  /** Whether this node has left its side of a split, and has not joined the other yet. */
  private boolean isReturning;

  private boolean isAdmitted;
  private boolean isBeating;
  private long beats;
  private long storedBeats;
  private long beatNanos;
  private long outsideNanos;

  /** An opening was refused because this node is not on the side. */
  private boolean awaitsRoll;

  WorkingSide(ShardNode node, ShardNode.Host host) {
    this.node = node;
    this.host = host;
    witness = new Witness(node.self, host.voterNames(), host.nowNanos());
    majority = new StoreMajority(node, host);
    beatNanos = host.nowNanos();
  }

  public Standing standing() {
    return standing;
  }

  /** The reason for refusals, while another side of a split works. */
  public Optional<String> cutOff() {
    // Users learn of a new lease before this node's thread does.
    if (standing != Standing.OUTSIDE || host.voters().filter(Voters::isHeld).isPresent()) {
      return Optional.empty();
    }
    String cause = hasWitness() ? "" : ": it has no quorum";
    return Optional.of("node %s %s%s".formatted(node.self.name(), OnceCalls.CUT_OFF, cause));
  }

  public Set<NodeId> nodes() {
    return nodes;
  }

  /** Whether the store may have nodes that are alive and no members. */
  public boolean hasStrangers() {
    return hasStrangers;
  }

  public boolean isStoreAway() {
    return isStoreAway;
  }

  /**
   * Whether to believe what a node announces. Until the memory store has merged, the terms of
   * another side mean nothing here.
   */
  public boolean heeds(NodeId peer) {
    Set<NodeId> own = nodes;
    if (own.isEmpty() || own.contains(peer) || hasWitness()) {
      return true;
    }
    unheeded.add(peer);
    return false;
  }

  boolean contains(NodeId peer) {
    return nodes.contains(peer);
  }

  boolean hasWitness() {
    return host.sideOfStore().isEmpty();
  }

  boolean mayOpen() {
    return standing == Standing.WORKING && !awaitsRoll && claims.isEmpty();
  }

  /** Nothing is opened before this: the node may belong to a cluster with another store. */
  public void admit() {
    isAdmitted = true;
    beatSoon();
  }

  void onUp(NodeId peer) {
    if (!peer.equals(node.self) && reached.add(peer)) {
      beatSoon();
    }
  }

  void onDown(NodeId peer) {
    reached.remove(peer);
    beatSoon();
  }

  void onLinkUp(NodeId peer) {
    majority.onLinkUp(peer);
    if (hasWitness()) {
      var _ = host.send(peer, new ShardMessage.Beats(isStoreAway ? 0 : storedBeats));
    }
  }

  void onLinkDown(NodeId peer) {
    unheeded.remove(peer);
    claims.remove(peer);
  }

  void onBeats(NodeId peer, long count) {
    if (count > BEATS_LOST_MAX
        && peer.incarnation() < node.self.incarnation()
        && host.peers().contains(peer)) {
      claims.put(peer, new Claim(count - BEATS_LOST_MAX, host.nowNanos()));
      beatSoon();
    }
  }

  /** The store has refused an opening although no other node has opened the shard. */
  void onRefused() {
    awaitsRoll |= hasWitness();
  }

  void beatSoon() {
    beatNanos = host.nowNanos();
  }

  void tick() {
    host.sideOfStore().ifPresentOrElse(this::follow, this::askWitness);
  }

  private void enter(Set<NodeId> next) {
    nodes = next;
    node.onSide(next);
  }

  // In memory

  private void follow(NodeTable.Side now) {
    if (now.version() != version) {
      version = now.version();
      isReturning = true;
      node.abandon(Slot.REPLACED);
    }
    Set<NodeId> next = majority.select(isAdmitted ? now.nodes() : Set.of());
    if (!next.equals(nodes)) {
      enter(next);
    }
    host.voters()
        .ifPresentOrElse(
            this::followQuorum,
            () -> standing = contains(node.self) ? Standing.WORKING : Standing.JOINING);
    if (isReturning && standing == Standing.WORKING) {
      isReturning = false;
      node.readAgain();
      unheeded.addAll(host.peers()); // its copies may have changed their shards
    }
    for (NodeId peer : List.copyOf(unheeded)) {
      if ((next.isEmpty() || next.contains(peer)) && unheeded.remove(peer)) {
        var _ = host.send(peer, new ShardMessage.Resend());
      }
    }
  }

  /** With a lease but no majority in its store, a node holds parcels: the stores may be merging. */
  private void followQuorum(Voters voters) {
    if (contains(node.self)) {
      standing = Standing.WORKING;
    } else {
      standing = voters.isHeld() ? Standing.JOINING : Standing.OUTSIDE;
      isReturning = true;
    }
    if (standing != Standing.WORKING) {
      node.abandon(Slot.QUORUM_LOST);
    }
    majority.tellPeers();
  }

  // With a database

  private void askWitness() {
    if (isAdmitted && !isBeating && host.nowNanos() - beatNanos >= 0) {
      beat();
    }
    updateStanding();
  }

  private void beat() {
    beatNanos = host.nowNanos() + Witness.BEAT_NANOS;
    NodeTable.Presence own = host.presence(witness.toPublish(reached), ++beats);
    long askedNanos = host.nowNanos();
    ask(
        _ -> host.nodeTable().beat(own),
        roll -> {
          awaitsRoll = false;
          storedBeats = own.beats();
          checkClaims(roll, askedNanos);
          witness.onRoll(withoutDeparted(roll), reached, host.nowNanos()).ifPresent(this::propose);
          List<NodeTable.Presence> strangers = witness.strangers(host.nowNanos());
          hasStrangers = !strangers.isEmpty();
          strangers.forEach(host::meet);
        });
  }

  /** A node that has left refreshes its row until it stops, and would pass for a rival. */
  private NodeTable.Roll withoutDeparted(NodeTable.Roll roll) {
    var rows = roll.nodes().stream().filter(row -> !host.hasLeft(row.node())).toList();
    return new NodeTable.Roll(rows, roll.side());
  }

  private void checkClaims(NodeTable.Roll roll, long askedNanos) {
    for (NodeTable.Presence row : roll.nodes()) {
      claims.computeIfPresent(row.node(), (_, claim) -> row.beats() >= claim.beats ? null : claim);
    }
    claims.forEach(
        (peer, claim) -> {
          if (askedNanos - claim.nanos >= PATIENCE_NANOS) {
            host.onOtherDatabase(peer);
          }
        });
  }

  private void propose(NodeTable.Side next) {
    ask(
        _ -> host.nodeTable().choose(next),
        stored -> {
          witness.onSide(stored);
          node.broadcast(new ShardMessage.SideChanged());
        });
  }

  private <T> void ask(StoreClient.Query<T> query, Consumer<T> then) {
    isBeating = true;
    host.store()
        .submitUrgent(
            query,
            new StoreClient.Reply<T>() {
              @Override
              public void onResult(T result) {
                isBeating = false;
                then.accept(result);
                updateStanding();
              }

              @Override
              public void onFailure(StoreException failure) {
                isBeating = false;
                witness.onFailure();
              }
            });
  }

  private void updateStanding() {
    Set<NodeId> stored = witness.side().nodes();
    if (!stored.equals(nodes)) {
      enter(stored);
      if (!contains(node.self)) {
        node.abandon(Slot.REPLACED);
      }
    }
    // A node that has paused does not know yet whether the store is away.
    isStoreAway = isAdmitted && witness.isStoreAway(host.nowNanos());
    if (isAdmitted && witness.isOutside(reached, host.nowNanos())) {
      if (standing != Standing.OUTSIDE) {
        outsideNanos = host.nowNanos();
      } else if (host.nowNanos() - outsideNanos >= PATIENCE_NANOS) {
        node.abandon(Slot.REPLACED); // without the store, it would never learn of the new side
      }
      standing = Standing.OUTSIDE;
    } else {
      standing = contains(node.self) ? Standing.WORKING : Standing.JOINING;
    }
  }
}
