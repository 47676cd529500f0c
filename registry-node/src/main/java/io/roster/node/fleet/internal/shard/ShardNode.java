package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.side.SideMessage;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Drives the logic of one node's shards: it passes each input to the part that it concerns, and
 * ticks the parts in order. {@link DirectorySync} learns and reports who owns what, {@link
 * ShardBalancer} decides, and {@link ShardLifecycle} and {@link Handovers} act. It also stores the
 * unsaved states of lost shards. Confined to one thread.
 */
public final class ShardNode implements WorkingSide.Host {

  private record Keeping(Ownership ownership, Kept state, Runnable done) {}

  private final Directory directory;
  private final Placement placement;
  private final Router router;
  private final ShardEnvironment host;
  private final DirectorySync sync;
  private final DeclaredShards declared;
  private final ShardLifecycle lifecycle;
  private final Handovers handovers;
  private final ShardBalancer balancer;
  private final ShardVersions versions;
  private final StoreQueue requests;

  /** Many of these must not delay an opening. */
  private final StoreQueue unsaved;

  private final StoreQueue.Kind<Keeping, List<Keeping>> keepings =
      new StoreQueue.Kind<>(
          all -> store -> keep(store, all), (_, kept) -> kept.forEach(it -> it.done.run()));

  /** The side of {@code host} may be created afterwards, with this node as its host. */
  public ShardNode(
      Directory directory,
      Placement placement,
      LocalShards shards,
      Router router,
      ShardEnvironment host) {
    this.directory = directory;
    this.placement = placement;
    this.router = router;
    this.host = host;
    requests = new StoreQueue(host.store());
    unsaved = new StoreQueue(host.store());
    sync = new DirectorySync(directory, router, requests, shards, host, this::lifecycle);
    declared = new DeclaredShards(directory, sync, requests, host);
    lifecycle =
        new ShardLifecycle(placement, shards, directory, sync, requests, host, this::handovers);
    handovers = new Handovers(placement, shards, sync, lifecycle, host);
    balancer = new ShardBalancer(placement, directory, shards, sync, lifecycle, handovers, host);
    versions = new ShardVersions(placement, directory, sync, lifecycle, host);
    directory.watch(versions::onOwnership);
    // The messages of a node that is joining wait, even without a quorum.
    router.refuseWhile(shard -> cutOff(shard).filter(_ -> !router.isPaused()));
  }

  /** The reason for refusing the envelopes of a shard. For any thread. */
  public Optional<String> cutOff(ShardId shard) {
    // No type is refused unless the exclusive ones are, so most calls need no lookup.
    return host.side()
        .scope(true)
        .cutOff()
        .flatMap(_ -> cutOff(directory.typeOf(shard).orElse("")));
  }

  /** The reason for refusing the workers of a type. For any thread. */
  public Optional<String> cutOff(String type) {
    return host.side().scope(placement.isExclusive(type)).cutOff();
  }

  private ShardLifecycle lifecycle() {
    return lifecycle;
  }

  private Handovers handovers() {
    return handovers;
  }

  /** The inputs for declared workers. */
  public DeclaredShards declared() {
    return declared;
  }

  /** False for a node of release 7, if this node's version of the type can attract shards. */
  public boolean placesAlike(NodeId other, String type) {
    return placement.announced(other).versions().containsKey(type)
        || placement.versionOn(self(), type) == 1;
  }

  public List<ShardEnvironment.Moving> moves() {
    return handovers.moves();
  }

  /** Whether no shard is here or on its way. */
  public boolean isEmpty() {
    return lifecycle.isEmpty() && handovers.isIdle() && !hasPendingRequests();
  }

  /** Whether declarations, removals or the states of lost shards may still reach the store. */
  public boolean hasPendingRequests() {
    return !requests.isIdle() || !unsaved.isIdle() || lifecycle.hasLostWorkers();
  }

  // Inputs. The host calls tick soon after any of them.

  public void onUp(Placement.Node node) {
    host.side().onUp(node.id());
    onRings(placement.onUp(node));
  }

  public void onDown(NodeId node) {
    host.side().onDown(node);
    onRings(placement.onDown(node));
    onLinkDown(node);
  }

  public void onAside(Set<NodeName> sick) {
    onRings(placement.onAside(sick));
  }

  private void onRings(boolean haveChanged) {
    versions.reviewAll();
    balancer.onRings(haveChanged);
  }

  /** Sets the types that this node can run. */
  public void setTypes(ShardMessage.Types runnable) {
    onRings(placement.onTypes(self(), runnable));
    sync.broadcast(runnable);
  }

  /** A node with the same store is linked, and may have missed anything. */
  public void onLinkUp(NodeId peer) {
    host.side().onLinkUp(peer);
    versions.tell(peer); // before the types, which the peer awaits before it places shards
    var _ = host.send(peer, placement.announced(self()));
    sync.announceAllTo(peer);
    sync.readSoon();
  }

  public void onLinkDown(NodeId peer) {
    host.side().onLinkDown(peer);
    router.onLinkDown(peer);
    handovers.onLinkDown(peer);
    versions.reviewAll();
  }

  public void onMessage(NodeId from, ShardMessage message) {
    switch (message) {
      case ShardMessage.Types types -> onRings(placement.onTypes(from, types));
      case ShardMessage.Versions(var shards) -> shards.forEach(versions::raise);
      case ShardMessage.Owns _, ShardMessage.Learned _, ShardMessage.Gone _
          when !host.side().sharesStore(from) -> {}
      case ShardMessage.Owns _, ShardMessage.Learned _ when !host.side().heeds(from) -> {}
      case ShardMessage.Offer offer when !host.side().heeds(from) -> {
        var _ = host.send(from, new ShardMessage.Declined(offer.ownership()));
      }
      case ShardMessage.OfSide(SideMessage ofSide) -> host.side().onMessage(from, ofSide);
      case ShardMessage.Resend() -> onLinkUp(from);
      case ShardMessage.Owns(var ownerships) -> sync.onAnnounced(ownerships);
      case ShardMessage.Learned(var ownerships) -> {
        ownerships.forEach(sync::learn);
        ownerships.forEach(sync::announceIfOpen);
      }
      case ShardMessage.Gone(var ownerships) -> ownerships.forEach(sync::onGone);
      case ShardMessage.Handover step -> handovers.onMessage(from, step);
    }
  }

  public void onChanged(Shard shard) {
    lifecycle.onChanged(shard);
  }

  /** A worker of this shard has a stored state that this node's code cannot read. */
  public void onNewerState(ShardId shard, int version) {
    versions.raise(shard, version);
  }

  public void onHolding(ShardId shard) {
    sync.onHolding(shard);
  }

  public void onGoneBack() {
    sync.onGoneBack();
  }

  public void reviewAll() {
    balancer.reviewAll();
  }

  /** Stores a state for the next owner of its shard. */
  public void keep(Ownership ownership, Kept state, Runnable done) {
    unsaved.add(keepings, state.name(), new Keeping(ownership, state, done));
  }

  /** Leaves out declared workers that have ended. */
  private static List<Keeping> keep(WorkerStore store, List<Keeping> all) throws StoreException {
    var generations = new HashMap<ShardId, Long>();
    store
        .headers(all.stream().map(it -> it.ownership.shard()).distinct().toList())
        .forEach(ownership -> generations.put(ownership.shard(), ownership.generation()));
    var kept = new ArrayList<Keeping>();
    for (Keeping next : all) {
      if (Objects.equals(generations.get(next.ownership.shard()), next.ownership.generation())) {
        store.keep(next.state);
        kept.add(next);
      }
    }
    return kept;
  }

  /** Does what is due. Returns whether the next tick should follow soon. */
  public boolean tick() {
    long now = host.nowNanos();
    host.side().tick();
    balancer.beginTick(now);
    handovers.tick();
    lifecycle.tick(now);
    List<ShardId> waiting = router.tick(host::obstacle);
    sync.tick(waiting, now);
    versions.tick();
    balancer.tick(now);
    sync.flush();
    requests.run();
    unsaved.run();
    return !waiting.isEmpty() || !handovers.isIdle();
  }

  // What the working side needs

  @Override
  public NodeId self() {
    return host.self();
  }

  @Override
  public long nowNanos() {
    return host.nowNanos();
  }

  @Override
  public Set<NodeId> peers() {
    return host.peers();
  }

  @Override
  public void send(NodeId to, SideMessage message) {
    var _ = host.send(to, new ShardMessage.OfSide(message));
  }

  @Override
  public void askToResend(NodeId peer) {
    var _ = host.send(peer, new ShardMessage.Resend());
  }

  @Override
  public void onSide(Set<NodeId> nodes, Set<NodeId> ofExclusive) {
    sync.readSoon();
    var _ = placement.onSide(nodes, ofExclusive);
    onRings(true);
  }

  @Override
  public void abandon(Ending ending, boolean onlyExclusive) {
    lifecycle.abandon(ending, onlyExclusive);
  }

  @Override
  public void readAgain() {
    sync.readAgain();
  }

  @Override
  public boolean hasWorkers(boolean onlyExclusive) {
    return lifecycle.hasWorkers(onlyExclusive);
  }

  @Override
  public boolean hasEras(NodeId node) {
    return host.hasEras(node);
  }
}
