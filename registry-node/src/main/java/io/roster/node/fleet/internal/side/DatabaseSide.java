package io.roster.node.fleet.internal.side;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.FailurePhrases;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The side of a cluster with a database. Each node refreshes a row there, from which the {@link
 * Witness} chooses the working nodes, and {@link SharedDatabase} recognizes a node on a backup.
 */
public final class DatabaseSide implements WorkingSide {

  /** What it needs of gossip. Nothing blocks. */
  public interface Gossip {

    /** This node's row. */
    NodeTable.Presence presence(Set<NodeId> reaches, long beats);

    /** Whether this incarnation has announced that it leaves the cluster, which is final. */
    boolean hasLeft(NodeId node);

    /** Lets gossip try a node that uses the store, and is no member. */
    void meet(NodeTable.Presence stranger);

    /** This node must stop, because the peer writes to another database with the same id. */
    void onOtherDatabase(NodeId peer);
  }

  /** How long a node may keep its shards outside. */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();

  /** Each report restarts the two seconds after which a node of release 7 gives up. */
  private static final long REPORT_NANOS = Duration.ofSeconds(3).toNanos();

  private final Host host;
  private final Supplier<NodeTable> table;
  private final StoreClient store;
  private final Gossip gossip;
  private final Witness witness;
  private final SharedDatabase shared;

  /** The other nodes that are up. */
  private final Set<NodeId> reached = new HashSet<>();

  /** The nodes whose announcements this one has dropped. */
  private final Set<NodeId> unheeded = ConcurrentHashMap.newKeySet();

  private volatile Standing standing = Standing.JOINING;
  private volatile boolean isStoreAway;
  private volatile boolean hasStrangers = true;
  private volatile Set<NodeId> nodes = Set.of();

  private boolean isAdmitted;
  private boolean isBeating;
  private long beats;
  private long storedBeats;
  private long beatNanos;
  private long outsideNanos;
  private long reportNanos;

  /** An opening was refused because this node is not on the side. */
  private boolean awaitsRoll;

  /**
   * {@code voters} are those in the options. Only queries of {@code store} use the {@code table}.
   */
  public DatabaseSide(
      Host host,
      Supplier<NodeTable> table,
      StoreClient store,
      Gossip gossip,
      Set<NodeName> voters) {
    this.table = table;
    this.store = store;
    this.gossip = gossip;
    this.host = host;
    witness = new Witness(host.self(), voters, host.nowNanos());
    shared = new SharedDatabase(host.self());
    reportNanos = host.nowNanos();

    beatNanos = host.nowNanos();
  }

  @Override
  public Standing standing() {
    return standing;
  }

  @Override
  public Optional<String> cutOff() {
    return standing == Standing.OUTSIDE
        ? Optional.of(FailurePhrases.cutOff(host.self().name()))
        : Optional.empty();
  }

  @Override
  public Set<NodeId> nodes() {
    return nodes;
  }

  /** The stored side may still have the nodes that are cut off with this one. */
  @Override
  public Optional<Set<NodeId>> redirect(Set<NodeId> failed) {
    Set<NodeId> beyond = Sets.intersection(nodes, failed).immutableCopy();
    return Optional.of(beyond.isEmpty() ? nodes : beyond);
  }

  @Override
  public boolean hasStrangers() {
    return hasStrangers;
  }

  @Override
  public boolean isStoreAway() {
    return isStoreAway;
  }

  @Override
  public boolean heeds(NodeId peer) {
    return !shared.hasWorked() || sharesStore(peer); // a new node needs the names to get ready
  }

  /** Without the database, a node can prove nothing, and still forwards calls. */
  @Override
  public boolean sharesStore(NodeId peer) {
    if (shared.isProven(peer) || (isStoreAway && shared.hasWorked())) {
      return true;
    }
    unheeded.add(peer);
    return false;
  }

  @Override
  public boolean seesAllWorkers() {
    return true;
  }

  @Override
  public boolean mayOpen() {
    return standing == Standing.WORKING && !awaitsRoll && !shared.isInDoubt();
  }

  @Override
  public void admit() {
    isAdmitted = true;
    beatSoon();
  }

  @Override
  public void onUp(NodeId peer) {
    if (!peer.equals(host.self()) && reached.add(peer)) {
      beatSoon();
    }
  }

  @Override
  public void onDown(NodeId peer) {
    reached.remove(peer);
    beatSoon();
  }

  @Override
  public void onLinkUp(NodeId peer) {
    host.send(peer, new SideMessage.Beats(isStoreAway || !shared.hasWorked() ? 0 : storedBeats));
  }

  @Override
  public void onLinkDown(NodeId peer) {

    shared.onLinkDown(peer);
    unheeded.remove(peer);
  }

  @Override
  public void onMessage(NodeId from, SideMessage message) {
    switch (message) {
      case SideMessage.Beats(long count) -> onBeats(from, count);
      case SideMessage.SideChanged() -> beatSoon();
      case SideMessage.Shares _ -> {}
    }
  }

  private void onBeats(NodeId peer, long count) {
    if (host.peers().contains(peer)) {
      shared.onBeats(peer, count, host.nowNanos());
      if (shared.isInDoubt()) {
        beatSoon();
      }
    }
  }

  @Override
  public void onRefused() {
    awaitsRoll = true;
  }

  private void beatSoon() {
    beatNanos = host.nowNanos();
  }

  @Override
  public void tick() {
    if (isAdmitted && !isBeating && host.nowNanos() - beatNanos >= 0) {
      beat();
    }
    updateStanding();
  }

  private void beat() {
    beatNanos = host.nowNanos() + Witness.BEAT_NANOS;
    NodeTable.Presence own = gossip.presence(witness.beginBeat(reached), ++beats);
    long askedNanos = host.nowNanos();
    ask(
        _ -> table.get().beat(own),
        roll -> {
          awaitsRoll = false;
          storedBeats = own.beats();
          shared.onRoll(roll, reached);
          shared.onOtherDatabases(askedNanos).forEach(gossip::onOtherDatabase);
          exchangeBeats();
          witness
              .onRoll(withoutDeparted(roll), reached, host.nowNanos())
              .filter(next -> shared.mayStore(next.nodes(), reached))
              .ifPresent(this::propose);
          List<NodeTable.Presence> strangers = witness.strangers(host.nowNanos());
          hasStrangers = !strangers.isEmpty();
          strangers.forEach(gossip::meet);
        });
  }

  /** A node that has left refreshes its row until it stops, and would pass for a rival. */
  private NodeTable.Roll withoutDeparted(NodeTable.Roll roll) {
    var rows = roll.nodes().stream().filter(row -> !gossip.hasLeft(row.node())).toList();
    return new NodeTable.Roll(rows, roll.side());
  }

  /** A node of release 7 reports its beats only on a new link, or if it is asked to resend. */
  private void exchangeBeats() {
    boolean isDue = host.nowNanos() - reportNanos >= REPORT_NANOS;
    reportNanos = isDue ? host.nowNanos() : reportNanos;
    for (NodeId peer : host.peers()) {
      if (shared.isProven(peer) ? unheeded.remove(peer) : isDue) {
        onLinkUp(peer);
        host.askToResend(peer);
      }
    }
  }

  private void propose(NodeTable.Side next) {
    ask(
        _ -> table.get().choose(next),
        stored -> {
          witness.onSide(stored);
          shared.onSide(stored.nodes());
          host.peers().forEach(peer -> host.send(peer, new SideMessage.SideChanged()));
        });
  }

  private <T> void ask(StoreClient.Query<T> query, Consumer<T> then) {
    isBeating = true;
    store.submitUrgent(
        query,
        StoreClient.Reply.of(
            result -> {
              isBeating = false;
              then.accept(result);
              updateStanding();
            },
            _ -> {
              isBeating = false;
              witness.onFailure();
            }));
  }

  private void updateStanding() {
    Set<NodeId> stored = witness.side().nodes();
    if (!stored.equals(nodes)) {
      nodes = stored;
      host.onSide(stored);
      if (!contains(host.self())) {
        host.abandon(Ending.REPLACED);
      }
    }
    // A node that has paused does not know yet whether the store is away.
    isStoreAway = isAdmitted && witness.isStoreAway(host.nowNanos());
    if (isAdmitted && witness.isOutside(reached, host.nowNanos())) {
      if (standing != Standing.OUTSIDE) {
        outsideNanos = host.nowNanos();
      } else if (host.nowNanos() - outsideNanos >= PATIENCE_NANOS) {
        host.abandon(Ending.REPLACED); // without the store, it would never learn of the new side
      }
      standing = Standing.OUTSIDE;
    } else {
      standing = contains(host.self()) ? Standing.WORKING : Standing.JOINING;
    }
  }
}
