package io.roster.node.fleet.internal.shard;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.shard.Shard.Phase;
import io.roster.node.fleet.internal.side.SideMessage;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens, moves and gives up the shards of one node. Confined to one thread, except for {@link
 * #find}, {@link #shards} and the thread-safe parts of its fields.
 */
public final class ShardNode {

  /** Several joins cause one round of moves. */
  private static final long MOVE_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * How long a suspect delays the moves between other nodes. It may be the first sign of a split.
   */
  private static final long SUSPECT_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * How long the placing waits for the types of a node. Without them, some shards may move twice.
   */
  private static final long TYPES_NANOS = Duration.ofSeconds(2).toNanos();

  /** How often all headers are read: while envelopes wait, and otherwise. */
  private static final long READ_SOON_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long READ_NANOS = Duration.ofSeconds(30).toNanos();

  /** The nodes of a large cluster read less often, so that the store's load stays the same. */
  private static final long READ_NANOS_PER_NODE = Duration.ofSeconds(2).toNanos();

  /** How long a lost shard waits for the results of its writes. */
  private static final long LINGER_NANOS = Duration.ofSeconds(1).toNanos();

  private static final int LARGE_WORKERS = 100;
  private static final long TURN_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int TURNS = 4;

  private static final int BATCHES_MAX = 1_000;

  /** What the logic needs to know of a registered type. */
  public record Type(boolean isPerId, boolean holdsAnswers, boolean isMovable) {}

  /** A hand-over to or from {@code peer}. */
  public record Moving(
      ShardId shard, NodeId peer, boolean isLeaving, List<ProcessName> workers, long startNanos) {}

  /** What a node needs of its surroundings. Nothing blocks. */
  public interface Host extends Shard.Host {

    long nowNanos();

    /** The wall clock. */
    long nowMicros();

    /** Whether moves would be slow now. */
    default boolean isRebalancing() {
      return false;
    }

    /** Whether a leaving node has to keep this shard for now. */
    default boolean isNeeded(ShardId shard) {
      return false;
    }

    /** The exception: this blocks, on a thread of the store. */
    default List<Header> readHeaders(WorkerStore store) throws StoreException {
      return store.headers();
    }

    Ring ringOf(Map<NodeName, Integer> weights);

    Type type(String alias);

    /** Whether so many more processes can start. */
    boolean hasRoomFor(int workers);

    /** The linked nodes that use the same store. */
    Set<NodeId> peers();

    Sent send(NodeId to, ShardTraffic message);

    /** Why the envelopes for a shard cannot be sent, for their senders. */
    String obstacle(ShardId shard);

    /** {@code failure} is empty if the shard has moved. */
    void onMoveEnded(Moving move, Optional<String> failure);

    /** The workers of a shard stop instead of moving. */
    void onShutDown(int workers);
  }

  public final Directory directory = new Directory();
  public final Placement placement;
  public final WorkingSide side;
  public final Router router;
  public final NodeId self;
  public final int shardsPerType;

  private final Host host;
  private final Handovers handovers;
  private final StoreQueue requests;

  /** Many of these must not delay an opening. */
  private final StoreQueue unsaved;

  private final Map<ShardId, Shard> shards = new ConcurrentHashMap<>();

  /** Shards that may have to be opened, started or moved. */
  private final Set<ShardId> unreviewed = new LinkedHashSet<>();

  /** Shards that are being opened or released. */
  private final Set<ShardId> busy = new HashSet<>();

  /** Shards that stop here, and are then released. */
  private final Set<Shard> stopping = new HashSet<>();

  /** Lost shards whose workers have not all exited, and since when. */
  private final Map<Shard, Long> lingering = new LinkedHashMap<>();

  /** Shards whose header is being read, with the generation that was known before. */
  private final Map<ShardId, Long> sought = new HashMap<>();

  private final List<Header> toAnnounce = new ArrayList<>();
  private final List<Header> toShare = new ArrayList<>();
  private final List<Header> toReportGone = new ArrayList<>();

  private boolean hasRead;
  private boolean isReadDue = true;
  private long readNanos;
  private long changedNanos;

  /** Since when the placing has waited for the types of a node. */
  private OptionalLong incompleteNanos = OptionalLong.empty();

  private record Keeping(Header ownership, Kept state, Runnable done) {}

  /** It may reach the store late, and must then spare a worker that was declared since. */
  private record Removal(ShardId shard, long generationMax) {}

  private record Declaring(WorkerStore.Declaration worker, Consumer<Header> done) {}

  private final StoreQueue.Kind<WorkerStore.Opening, List<Header>> openings =
      new StoreQueue.Kind<>(all -> store -> store.open(all), this::onOpened);
  private final StoreQueue.Kind<Header, List<Header>> releases =
      new StoreQueue.Kind<>(all -> store -> release(store, all), this::onReleased);
  private final StoreQueue.Kind<Declaring, List<Header>> declarations =
      new StoreQueue.Kind<>(
          all -> store -> store.declare(Lists.transform(all, Declaring::worker)), this::onDeclared);
  private final StoreQueue.Kind<Removal, List<Header>> removals =
      new StoreQueue.Kind<>(
          all -> store -> remove(store, all), (_, gone) -> gone.forEach(this::markStopped));
  private final StoreQueue.Kind<Header, List<Header>> lateRemovals =
      new StoreQueue.Kind<>(
          all -> store -> removeExactly(store, all), (_, gone) -> toReportGone.addAll(gone));
  private final StoreQueue.Kind<Keeping, List<Keeping>> keepings =
      new StoreQueue.Kind<>(
          all -> store -> keep(store, all), (_, kept) -> kept.forEach(it -> it.done.run()));
  private final StoreQueue.Kind<ShardId, List<Header>> lookups =
      new StoreQueue.Kind<>(all -> store -> store.headers(all), this::onFound);
  private final StoreQueue.Kind<Boolean, List<Header>> readings =
      new StoreQueue.Kind<>(_ -> this::readHeaders, (_, all) -> onRead(all));

  public ShardNode(
      NodeId self,
      int shardsPerType,
      Router router,
      Host host,
      Function<WorkingSide.Host, WorkingSide> newSide) {
    this.self = self;
    this.shardsPerType = shardsPerType;
    this.router = router;
    this.host = host;
    placement = new Placement(host::ringOf);
    side = newSide.apply(new SideHost());
    router.refuseWhile(side::cutOff);
    handovers = new Handovers(this, host);
    requests = new StoreQueue(host.store());
    unsaved = new StoreQueue(host.store());
    changedNanos = host.nowNanos();
  }

  public Optional<Shard> find(ShardId shard) {
    return Optional.ofNullable(shards.get(shard));
  }

  public Collection<Shard> shards() {
    return Collections.unmodifiableCollection(shards.values());
  }

  /** The workers of all shards. Thread-safe. */
  public Stream<Activation> activations() {
    return shards.values().stream().flatMap(shard -> shard.activations().stream());
  }

  /** Passes an envelope to a shard. Returns false if that term is not open here. Thread-safe. */
  public boolean offer(ShardId id, long term, ShardEnvelope envelope) {
    Shard shard = shards.get(id);
    return shard != null && shard.offer(term, envelope);
  }

  /** Whether the ring assigns a shard of ids to this node. Thread-safe. */
  public boolean belongsHere(ShardId shard) {
    return placement.place(shard.name(), shard).equals(Optional.of(self));
  }

  public List<Moving> moves() {
    return handovers.moves();
  }

  /** Whether no shard is here or on its way. */
  public boolean isEmpty() {
    return shards.isEmpty()
        && busy.isEmpty()
        && handovers.isIdle()
        && requests.isIdle()
        && unsaved.isIdle()
        && lingering.isEmpty();
  }

  /** Whether declarations, removals or the states of lost shards may still reach the store. */
  public boolean hasPendingRequests() {
    return !requests.isIdle() || !unsaved.isIdle() || !lingering.isEmpty();
  }

  // Inputs. The host calls tick soon after any of them.

  public void onUp(Placement.Node node) {
    side.onUp(node.id());
    onRings(placement.onUp(node));
  }

  public void onDown(NodeId node) {
    side.onDown(node);
    onRings(placement.onDown(node));
    onLinkDown(node);
  }

  /** Sets the types that this node can run. */
  public void setTypes(Set<String> runnable) {
    onRings(placement.onTypes(self, runnable));
    broadcast(new ShardMessage.Types(runnable));
  }

  /** A node with the same store is linked, and may have missed anything. */
  public void onLinkUp(NodeId peer) {
    side.onLinkUp(peer);
    var _ = host.send(peer, new ShardMessage.Types(placement.typesOf(self)));
    List<Header> open =
        shards.values().stream().filter(Shard::takesEnvelopes).map(Shard::ownership).toList();
    inParts(open).forEach(part -> host.send(peer, new ShardMessage.Owns(part)));
    isReadDue = true;
  }

  public void onLinkDown(NodeId peer) {
    side.onLinkDown(peer);
    router.onLinkDown(peer);
    handovers.onLinkDown(peer);
  }

  public void onMessage(NodeId from, ShardMessage message) {
    switch (message) {
      case ShardMessage.Types(var aliases) -> onRings(placement.onTypes(from, aliases));
      case ShardMessage.Owns _, ShardMessage.Learned _ when !side.heeds(from) -> {}
      case ShardMessage.Offer offer when !side.heeds(from) -> {
        var _ = host.send(from, new ShardMessage.Declined(offer.ownership()));
      }
      case ShardMessage.OfSide(SideMessage ofSide) -> side.onMessage(from, ofSide);
      case ShardMessage.Resend() -> onLinkUp(from);
      case ShardMessage.Owns(var ownerships) -> {
        ownerships.forEach(this::learn);
        ownerships.stream().filter(it -> !directory.hasTombstone(it)).forEach(router::onOwner);
      }
      case ShardMessage.Learned(var headers) -> {
        headers.forEach(this::learn);
        headers.forEach(this::announceIfOpen);
      }
      case ShardMessage.Gone(var headers) -> headers.forEach(this::onGone);
      case ShardMessage.Handover step -> handovers.onMessage(from, step);
    }
  }

  /** A shard has come to rest, lost its ownership, or lost its last worker. */
  public void onChanged(Shard shard) {
    if (shard.phase() == Phase.LOST) {
      onLost(shard);
    } else if (shard.size() == 0 && stopping.remove(shard)) {
      forget(shard);
    } else {
      handovers.onChanged(shard);
      review(shard.ownership().shard());
    }
  }

  /** Envelopes wait for a shard. A declared worker may not exist. */
  public void onHolding(ShardId shard) {
    if (shard.isDeclared() && directory.find(shard).isEmpty()) {
      seek(shard);
    }
  }

  private void seek(ShardId shard) {
    long known = directory.find(shard).map(Header::generation).orElse(0L);
    if (sought.putIfAbsent(shard, known) == null) {
      requests.add(lookups, shard, shard);
    }
  }

  /**
   * Declares a worker, unless its name is taken. {@code done} gets the stored header.
   *
   * @return the new worker's header; empty if too much work waits for the store
   */
  public Optional<Header> declare(
      ProcessName name, String type, ByteString args, Consumer<Header> done) {
    if (requests.size() >= BATCHES_MAX) {
      return Optional.empty();
    }
    long generation = directory.nextTerm(host.nowMicros());
    var header = new Header(ShardId.declared(name), type, generation, generation, Optional.empty());
    requests.add(
        declarations,
        header.shard(),
        new Declaring(new WorkerStore.Declaration(header, args), done));
    return Optional.of(header);
  }

  /** Reads the headers of workers that were inserted into the store, and tells the other nodes. */
  public void notice(Collection<ProcessName> declared) {
    declared.forEach(name -> seek(ShardId.declared(name)));
  }

  /** Ends a declared worker, and deletes its state. */
  public void undeclare(ProcessName name) {
    ShardId shard = ShardId.declared(name);
    // Its owner hears of the stop before the store fences it, and so knows the reason.
    Optional<Header> known = directory.find(shard);
    long generation =
        known.map(Header::generation).orElseGet(() -> directory.nextTerm(host.nowMicros()));
    requests.add(removals, shard, new Removal(shard, generation));
    known.ifPresent(this::markStopped);
  }

  /** A declared worker has deleted itself from the store. */
  public void onEnded(ShardId shard, long generation) {
    directory.find(shard).filter(it -> it.generation() == generation).ifPresent(this::onGone);
  }

  /** Stores a state for the next owner of its shard. */
  public void keep(Header ownership, Kept state, Runnable done) {
    unsaved.add(keepings, state.name(), new Keeping(ownership, state, done));
  }

  /** Leaves out declared workers that have ended. */
  private static List<Keeping> keep(WorkerStore store, List<Keeping> all) throws StoreException {
    var generations = new HashMap<ShardId, Long>();
    store
        .headers(all.stream().map(it -> it.ownership.shard()).distinct().toList())
        .forEach(header -> generations.put(header.shard(), header.generation()));
    var kept = new ArrayList<Keeping>();
    for (Keeping next : all) {
      if (Objects.equals(generations.get(next.ownership.shard()), next.ownership.generation())) {
        store.keep(next.state);
        kept.add(next);
      }
    }
    return kept;
  }

  /** Gives up all shards now, without waiting for their workers. */
  public void abandon(Ending ending) {
    for (Shard shard : List.copyOf(shards.values())) {
      shard.lose(ending);
      onLost(shard);
    }
  }

  /** Does what is due. Returns whether the next tick should follow soon. */
  public boolean tick() {
    long now = host.nowNanos();
    side.tick();
    handovers.tick();
    lingering.keySet().removeIf(shard -> shard.size() == 0);
    lingering.forEach(
        (shard, since) -> {
          if (now - since >= LINGER_NANOS) {
            shard.activations().forEach(Activation::abandonWrite);
          }
        });
    List<ShardId> waiting = router.tick(host::obstacle);
    waiting.forEach(this::onHolding);
    long readAfter =
        waiting.isEmpty()
            ? Math.max(READ_NANOS, READ_NANOS_PER_NODE * side.nodes().size())
            : READ_SOON_NANOS;
    if (!directory.isReading() && (isReadDue || now - readNanos >= readAfter)) {
      isReadDue = false;
      // Their owners answer with an announcement, which the router may have missed.
      waiting.forEach(shard -> directory.find(shard).ifPresent(toShare::add));
      toShare.forEach(this::announceIfOpen);
      directory.beginReading();
      requests.add(readings, true, true);
    }
    if (incompleteNanos.isPresent() && placement.isComplete()) {
      incompleteNanos = OptionalLong.empty();
    }
    if (side.mayOpen() && hasRead && !unreviewed.isEmpty() && mayPlace(now)) {
      List<ShardId> due = List.copyOf(unreviewed);
      unreviewed.clear();
      due.stream().filter(shard -> !reconcile(shard)).forEach(unreviewed::add);
    }
    flush();
    requests.run();
    unsaved.run();
    return !waiting.isEmpty() || !handovers.isIdle();
  }

  /** The database has lost writes, and all shards were taken from their owners. */
  public void onGoneBack() {
    directory.clearTombstones();
    readAgain();
    broadcast(new ShardMessage.Resend()); // a node of any version then reads all headers
  }

  /** Opens nothing until it has read all headers again. */
  private void readAgain() {
    hasRead = false;
    isReadDue = true;
  }

  // Deciding

  private boolean mayPlace(long now) {
    if (placement.isComplete()) {
      return true;
    }
    incompleteNanos = OptionalLong.of(incompleteNanos.orElse(now));
    return now - incompleteNanos.getAsLong() >= TYPES_NANOS;
  }

  private void onRings(boolean haveChanged) {
    if (haveChanged) {
      changedNanos = host.nowNanos();
      handovers.slowDown();
      reviewAll();
    }
  }

  /** Looks at every shard again. */
  public void reviewAll() {
    for (String alias : placement.typesOf(self)) {
      for (int i = 0; host.type(alias).isPerId() && i < shardsPerType; i++) {
        unreviewed.add(new ShardId(alias, i));
      }
    }
    directory.all().forEach(header -> unreviewed.add(header.shard()));
  }

  void review(ShardId shard) {
    unreviewed.add(shard);
  }

  /** Returns false if the shard needs another look later. */
  private boolean reconcile(ShardId id) {
    if (busy.contains(id) || sought.containsKey(id) || handovers.isMoving(id)) {
      return true;
    }
    Shard shard = shards.get(id);
    if (shard != null) {
      return shard.phase() != Phase.OPEN || reconcileOpen(shard);
    }
    Header header = directory.find(id).orElse(id.isDeclared() ? null : Header.unopened(id));
    if (header == null) {
      return true;
    }
    if (awaitsExits(id)) {
      return false;
    }
    boolean isFree = header.owner().filter(it -> !it.equals(self) && side.contains(it)).isEmpty();
    if (isFree && placement.place(header.type(), id).equals(Optional.of(self))) {
      if (awaitsLostOwner(header)) {
        return false;
      }
      open(header);
    } else if (header.isOwnedBy(self)) {
      busy.add(id);
      requests.add(releases, id, header);
    }
    return true;
  }

  /** Whether workers that have lost this shard here must exit first. */
  private boolean awaitsExits(ShardId id) {
    long waitNanos = side.exitWait().toNanos();
    long since = host.nowNanos() - waitNanos;
    return waitNanos > 0
        && lingering.entrySet().stream()
            .filter(lost -> lost.getValue() - since > 0 && lost.getKey().size() > 0)
            .anyMatch(lost -> lost.getKey().ownership().shard().equals(id));
  }

  /** Whether the owner of a shard has left the side, and may still run its workers. */
  public boolean awaitsLostOwner(Header header) {
    return header
        .owner()
        .filter(it -> !it.equals(self) && !side.contains(it) && side.mayStillRun(it))
        .isPresent();
  }

  private boolean reconcileOpen(Shard shard) {
    Header ownership = shard.ownership();
    Optional<NodeId> target = placement.place(ownership.type(), ownership.shard());
    boolean isLeaving = placement.isLeaving(self);
    boolean isMovable = host.type(ownership.type()).isMovable();
    if (isLeaving && host.isNeeded(ownership.shard())) {
      return false;
    }
    if (isLeaving && (target.isEmpty() || !isMovable)) {
      shutDown(shard);
      return true;
    }
    boolean runs = !ownership.shard().isDeclared() || shard.startDeclared();
    if (target.isEmpty() || target.get().equals(self) || !isMovable) {
      return runs;
    }
    boolean isCalm =
        isLeaving
            || (host.nowNanos() - changedNanos >= moveDelayNanos(shard, target.get())
                && !placement.isSuspect(target.get())
                && !host.isRebalancing());
    return isCalm
        && !side.isStoreAway()
        && handovers.hasRoom()
        && host.peers().contains(target.get())
        && handovers.begin(shard, target.get());
  }

  /** A new node's code is still slow, so the sources of large shards begin one after another. */
  private long moveDelayNanos(Shard shard, NodeId target) {
    long delay = placement.hasSuspect() ? SUSPECT_NANOS : MOVE_DELAY_NANOS;
    if (shard.size() < LARGE_WORKERS) {
      return delay;
    }
    long earlier =
        side.nodes().stream().filter(it -> !it.equals(target) && it.compareTo(self) < 0).count();
    return delay + TURN_NANOS * (1 + earlier % TURNS);
  }

  boolean mayTake(Header ownership, int workers) {
    return side.standing() == Standing.WORKING
        && !placement.isLeaving(self)
        && placement.typesOf(self).contains(ownership.type())
        && !busy.contains(ownership.shard())
        && !shards.containsKey(ownership.shard())
        && host.hasRoomFor(workers);
  }

  // Opening and closing

  void open(Header over) {
    var _ = directory.merge(over);
    Header next = over.openedBy(self, directory.nextTerm(host.nowMicros()));
    busy.add(over.shard());
    requests.add(openings, over.shard(), new WorkerStore.Opening(over.term(), next));
  }

  private void onOpened(List<WorkerStore.Opening> tried, List<Header> stored) {
    Map<ShardId, Header> current = Maps.uniqueIndex(stored, Header::shard);
    for (WorkerStore.Opening opening : tried) {
      ShardId id = opening.next().shard();
      Header header = current.get(id);
      busy.remove(id);
      if (opening.next().equals(header)) {
        onOwned(opening.next());
        continue;
      }
      if (opening.over() == (header == null ? 0 : header.term())) {
        side.onRefused();
      }
      find(id).ifPresent(shard -> lose(shard, Ending.REPLACED));
      var _ = handovers.onOpened(id, Optional.empty());
      onStored(id, header, opening.next().generation());
    }
  }

  private void onOwned(Header ownership) {
    ShardId id = ownership.shard();
    boolean isOutdated =
        directory
            .find(id)
            .map(it -> it.term() > ownership.term())
            .orElse(directory.hasTombstone(ownership));
    if (isOutdated || !side.contains(self) || !side.mayAcknowledge()) {
      find(id).ifPresent(shard -> lose(shard, Ending.REPLACED));
      var _ = handovers.onOpened(id, Optional.empty());
      learn(ownership);
      return;
    }
    directory.put(ownership);
    Shard shard =
        shards.computeIfAbsent(
            id, _ -> new Shard(ownership, host.type(ownership.type()).holdsAnswers(), host));
    if (!handovers.onOpened(id, Optional.of(shard))) {
      serve(shard, ownership);
    }
  }

  void serve(Shard shard, Header ownership) {
    shard.open(ownership);
    announceIfOpen(ownership);
    review(ownership.shard());
  }

  private void announceIfOpen(Header ownership) {
    if (find(ownership.shard())
        .filter(it -> it.ownership().equals(ownership) && it.takesEnvelopes())
        .isPresent()) {
      toAnnounce.add(ownership);
      router.onOwner(ownership);
    }
  }

  /** Stops the workers of a shard that cannot move, and then releases it. */
  void shutDown(Shard shard) {
    host.onShutDown(shard.size());
    stopping.add(shard);
    shard.shutDown(new ExitReason.NodeLeaving(self.name()));
    onChanged(shard);
  }

  void forget(Shard shard) {
    shards.remove(shard.ownership().shard(), shard);
    review(shard.ownership().shard());
  }

  private void lose(Shard shard, Ending ending) {
    shard.lose(ending);
    onLost(shard);
  }

  private void onLost(Shard shard) {
    ShardId id = shard.ownership().shard();
    if (shards.remove(id, shard)) {
      stopping.remove(shard);
      lingering.put(shard, host.nowNanos());
      handovers.onLost(id);
      seek(id);
    }
  }

  private static List<Header> release(WorkerStore store, List<Header> ownerships)
      throws StoreException {
    store.release(ownerships);
    return store.headers(Lists.transform(ownerships, Header::shard));
  }

  private void onReleased(List<Header> ownerships, List<Header> stored) {
    Map<ShardId, Header> current = Maps.uniqueIndex(stored, Header::shard);
    for (Header ownership : ownerships) {
      busy.remove(ownership.shard());
      onStored(ownership.shard(), current.get(ownership.shard()), ownership.generation());
    }
  }

  // Headers

  private void onFound(List<ShardId> asked, List<Header> stored) {
    Map<ShardId, Header> current = Maps.uniqueIndex(stored, Header::shard);
    for (ShardId id : asked) {
      onStored(id, current.get(id), requireNonNull(sought.remove(id)));
    }
  }

  /**
   * Takes what the store has just said about a shard, and tells the other nodes.
   *
   * @param generation the one that this node knew when it asked
   */
  private void onStored(ShardId id, @Nullable Header header, long generation) {
    long answered = header == null ? generation : header.generation();
    if (directory
        .find(id)
        .filter(it -> it.generation() != generation && it.generation() != answered)
        .isPresent()) {
      seek(id); // it was declared again while the answer was on its way
      return;
    }
    if (header != null && directory.hasTombstone(header)) {
      requests.add(lateRemovals, id, header); // the node that has stopped it may have failed
    } else if (header != null) {
      directory.put(header);
      toShare.add(header);
    } else if (id.isDeclared()) {
      directory
          .find(id)
          .filter(it -> side.seesAllWorkers() || it.isOwnedBy(self))
          .ifPresent(toReportGone::add);
      directory.remove(id);
    } else {
      directory.remove(id);
    }
    onHeader(id);
  }

  private void onDeclared(List<Declaring> asked, List<Header> stored) {
    Map<ShardId, Header> current = Maps.uniqueIndex(stored, Header::shard);
    for (Declaring declaring : asked) {
      Header header = current.get(declaring.worker.header().shard());
      if (header == null) { // it has ended between two statements
        requests.add(declarations, declaring.worker.header().shard(), declaring);
      } else if (directory.hasTombstone(header)
          && header.generation() != declaring.worker.header().generation()) {
        requests.add(
            lateRemovals, header.shard(), header); // its stop has not reached the store yet
        requests.add(declarations, header.shard(), declaring);
      } else {
        learn(header);
        toShare.add(header);
        declaring.done.accept(header);
      }
    }
  }

  private static List<Header> remove(WorkerStore store, List<Removal> all) throws StoreException {
    Map<ShardId, Removal> wanted = Maps.uniqueIndex(all, Removal::shard);
    return removeExactly(
        store,
        store.headers(Lists.transform(all, Removal::shard)).stream()
            .filter(it -> it.generation() <= requireNonNull(wanted.get(it.shard())).generationMax)
            .toList());
  }

  private static List<Header> removeExactly(WorkerStore store, List<Header> workers)
      throws StoreException {
    store.remove(workers);
    return workers;
  }

  private void markStopped(Header header) {
    toReportGone.add(header);
    onGone(header);
  }

  private void onGone(Header header) {
    if (directory.markStopped(header)) {
      router.suspend(header.shard());
      find(header.shard()).ifPresent(shard -> lose(shard, Ending.STOPPED));
    }
  }

  private List<Header> readHeaders(WorkerStore store) throws StoreException {
    return host.readHeaders(store);
  }

  private void onRead(List<Header> stored) {
    hasRead = true;
    readNanos = host.nowNanos();
    directory.endReading(stored).forEach(this::onHeader);
    if (directory.all().stream().filter(router::rewind).count() > 0) {
      broadcast(new ShardMessage.Resend());
    }
  }

  void learn(Header header) {
    if (directory.merge(header)) {
      onHeader(header.shard());
    }
  }

  private void onHeader(ShardId id) {
    Optional<Header> header = directory.find(id);
    Shard shard = shards.get(id);
    if (shard != null && !header.equals(Optional.of(shard.ownership()))) {
      boolean isSame =
          header.filter(it -> it.generation() == shard.ownership().generation()).isPresent();
      if (!isSame && id.isDeclared()) {
        lose(shard, Ending.STOPPED);
      } else if (!handovers.isOffered(id) && !busy.contains(id)) {
        lose(shard, Ending.REPLACED);
      }
    }
    if (header.isEmpty() && id.isDeclared()) {
      router.remove(id);
    }
    review(id);
  }

  private void flush() {
    inParts(toReportGone).forEach(part -> broadcast(new ShardMessage.Gone(part)));
    inParts(toShare).forEach(part -> broadcast(new ShardMessage.Learned(part)));
    inParts(toAnnounce).forEach(part -> broadcast(new ShardMessage.Owns(part)));
    toReportGone.clear();
    toShare.clear();
    toAnnounce.clear();
  }

  private static List<List<Header>> inParts(List<Header> headers) {
    return Lists.partition(List.copyOf(headers), WorkerStore.BATCH_MAX);
  }

  private void broadcast(ShardMessage message) {
    host.peers().forEach(peer -> host.send(peer, message));
  }

  private final class SideHost implements WorkingSide.Host {
    @Override
    public NodeId self() {
      return self;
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
    public void onSide(Set<NodeId> nodes) {
      isReadDue = true;
      var _ = placement.onSide(nodes);
      onRings(true);
    }

    @Override
    public void abandon(Ending ending) {
      ShardNode.this.abandon(ending);
    }

    @Override
    public void readAgain() {
      ShardNode.this.readAgain();
    }

    @Override
    public boolean hasWorkers() {
      return !shards.isEmpty() || !lingering.isEmpty();
    }
  }
}
