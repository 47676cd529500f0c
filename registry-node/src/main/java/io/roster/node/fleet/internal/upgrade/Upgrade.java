package io.roster.node.fleet.internal.upgrade;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.net.wire.ClusterFeature.SHARDED_MEMORY_STORE;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Part;
import io.roster.core.server.CallFailure;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.common.internal.Inline;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.record.RecordStore.Progress;
import io.roster.node.fleet.internal.side.SeedSearch;
import io.roster.node.fleet.internal.standin.FleetRequest;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides when a node with the memory store may run shards, and stands in for them until then.
 * Thread-safe.
 *
 * <p>An <em>old</em> node lacks {@link ClusterFeature#SHARDED_MEMORY_STORE}. It would start an id
 * that it does not know with an empty state, so old and new nodes never run workers at the same
 * time. The marker in the {@link RecordStore} says whose turn it is:
 *
 * <pre>
 * none -> FRESH                             no old node is known
 * none -> WAITING -> CONVERTING -> DONE     each old node has left, or has been replaced
 *         WAITING, CONVERTING -> FORCED -> DONE     {@link #finish}
 * </pre>
 *
 * <p>Each node polls the marker until it is {@code FRESH} or {@code DONE}. The oldest member moves
 * it, and runs the {@link RecordConversion}. While the store is dormant, there are neither old
 * nodes nor workers. The node then switches without the marker, and sets it when the store starts.
 */
public final class Upgrade implements StandIn {

  private static final Logger LOG = Loggers.of(Upgrade.class);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration TICK = Duration.ofMillis(100);

  private static final String ADVICE =
      "make sure that they are stopped, and run 'roster finish-upgrade'";

  /** What it needs of the node's fleet. Thread-safe, unless a method runs on the part. */
  public interface Host extends RecordConversion.Target {
    Part part();

    Transport transport();

    GlobalNames names();

    WorkerStore store();

    Optional<WorkerType<?, ?, ?>> type(String alias);

    /** The arguments of a worker with an id. */
    ByteString emptyArgs();

    /** Whether another node has opened a shard, which none does before the marker allows it. */
    boolean knowsShards();

    /** Runs on the part. */
    void learn(List<Ownership> stored);

    /** Runs on the part. */
    void route(ShardId shard, ShardEnvelope envelope);

    /** Runs on the part. */
    void perform(FleetRequest request);

    /** Stops this node. */
    void refuse(String reason);
  }

  /**
   * The surroundings that exist before the fleet.
   *
   * @param old empty until the store has been started
   * @param refuseOldNodes keeps them out of the cluster from then on
   * @param hasSeeds whether the node should look for others before it decides alone
   */
  public record Setup(
      Supplier<Optional<RecordStore>> old,
      StoreDemand demand,
      Membership membership,
      Runnable refuseOldNodes,
      boolean hasSeeds) {}

  public final OldWorkers workers;

  private final Setup setup;
  private final Host host;
  private final DesiredList list;
  private final Forwarder forwarder;
  private final SeedSearch seeds;
  private final Thread thread;

  /** Null until this node has read the marker. */
  private volatile @Nullable Progress progress;

  private volatile boolean hasMetOld;

  private volatile boolean isStoreHeld = true;
  private volatile boolean mayRun;
  private volatile boolean isClosed;
  private volatile Optional<String> problem = Optional.empty();
  private volatile String converted = "";

  // Confined to the thread.
  private @Nullable RecordConversion conversion;
  private boolean isRefusing;

  public Upgrade(Setup setup, Host host) {
    this.setup = setup;
    this.host = host;
    seeds = new SeedSearch(setup.hasSeeds(), System.nanoTime());
    list =
        new DesiredList(
            host,
            peer ->
                !SHARDED_MEMORY_STORE.isIn(host.transport().protocol(peer.name())) || isUnderWay());
    workers = new OldWorkers(this, host, list, setup.old());
    forwarder = new Forwarder(this, host, list);
    thread = Thread.ofPlatform().daemon().name("upgrade@" + self().name()).unstarted(this::run);
  }

  public void start() {
    var names =
        host.names()
            .watchAll((NameEvent.Listener & Inline) event -> forwarder.onChanged(event.name()));
    host.part().execute(() -> tick(names));
    thread.start();
  }

  private NodeId self() {
    return setup.membership().self().id();
  }

  /** True while old members could be sent operations that they do not know. */
  public boolean isStoreHeld() {
    return isStoreHeld;
  }

  @Override
  public boolean isActive() {
    return !forwarder.isOver();
  }

  @Override
  public boolean isReady() {
    return !isActive() || (isUnderWay() && list.isLoaded());
  }

  /** Whether the workers of this cluster come from old nodes, as far as this node has seen. */
  public boolean isUnderWay() {
    Progress now = progress;
    return now != null && now != Progress.FRESH && isActive();
  }

  // The marker

  private void run() {
    while (!isClosed) {
      try {
        if (step()) {
          return;
        }
      } catch (StoreException | RuntimeException e) {
        LOG.debug("upgrade: will retry", e);
        problem = Optional.of(String.valueOf(e.getMessage()));
      }
      try {
        if (mayRun) {
          setup.demand().awaitStart();
        }
        Thread.sleep(
            progress == Progress.WAITING && !oldNodes(Member::isUp).isEmpty() ? TICK : POLL);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private boolean isOldUsable() {
    return setup.old().get().filter(RecordStore::isUsable).isPresent();
  }

  /** For the steps after {@link #isOldUsable}. */
  private RecordStore old() {
    return setup.old().get().orElseThrow();
  }

  private void report(String next) {
    if (!problem.equals(Optional.of(next))) {
      LOG.warn("upgrade: {}", next);
    }
    problem = Optional.of(next);
  }

  /** Returns true when nothing is left to do. */
  private boolean step() throws StoreException {
    hasMetOld |= !oldNodes(it -> it.state() != MemberState.LEFT).isEmpty();
    boolean isSeeking = seeds.isWaiting(setup.membership(), System.nanoTime());
    if (hasMetOld) {
      setup.demand().require(); // even if they have failed, because only the marker can decide
    } else if (progress == null
        && !mayRun
        && (host.knowsShards() || (!isSeeking && setup.demand().isDormant()))) {
      switchToShards(List.of()); // its callers need not wait for Hazelcast
    }
    if (isSeeking || !isOldUsable()) {
      return false;
    }
    Progress stored = old().mark(hasMetOld && !mayRun ? Progress.WAITING : Progress.FRESH);
    if (stored == Progress.FRESH && isUnderWay()) {
      // A node that began alone has brought its marker along.
      var _ = old().advance(stored, requireNonNull(progress));
      return false;
    }
    Progress now = mayRun && stored != Progress.DONE ? Progress.FRESH : stored;

    progress = now;
    switch (now) {
      case WAITING -> awaitOldNodes();
      case CONVERTING, FORCED -> convert(now);
      case FRESH, DONE -> {
        conclude(now);
        return true;
      }
    }
    return false;
  }

  private void awaitOldNodes() {
    List<NodeName> failed = oldNodes(it -> it.state() == MemberState.DEAD);
    if (!oldNodes(Member::isUp).isEmpty()) {
      problem = Optional.empty();
    } else if (!failed.isEmpty()) {
      report("the old nodes %s have failed and may return; %s".formatted(failed, ADVICE));
    } else if (!list.isLoaded()) {
      report("no node has the list of the old nodes; " + ADVICE);
    } else if (old().isOldestMember() && !old().hasOldMember()) {
      refuseOldNodes();
      var _ = old().advance(Progress.WAITING, Progress.CONVERTING);
    }
  }

  private void convert(Progress now) throws StoreException {
    refuseOldNodes();
    if (old().hasOldMember()) {
      report("an old node is still a member of Hazelcast; stop it");
      return;
    }
    isStoreHeld = false;
    if (!old().isOldestMember() || !list.isAgreed()) {
      conversion = null;
      return;
    }
    RecordConversion work =
        conversion == null
            ? new RecordConversion(old(), list.table, workers::isId, host)
            : conversion;
    conversion = work;
    // After a pause, another node may have finished, and workers may have been deleted since.
    while (work.hasNext() && !isClosed && old().isUsable() && old().mark(now) == now) {
      work.step();
      converted = ", " + work.progress();
      problem = Optional.empty();
    }
    List<NodeName> failed =
        nodes(it -> it.state() == MemberState.DEAD || it.state() == MemberState.SUSPECT);
    if (work.lost() > 0 && !failed.isEmpty() && now != Progress.FORCED) {
      report(
          "%d states are missing, and the failed nodes %s may have them; %s"
              .formatted(work.lost(), failed, ADVICE));
    } else if (!work.hasNext() && old().mark(now) == now) {
      work.finish();
      if (old().advance(now, Progress.DONE)) {
        LOG.info("upgrade: converted {}", work.progress());
      }
    }
  }

  private void conclude(Progress now) throws StoreException {
    refuseOldNodes();
    isStoreHeld = false;
    conversion = null;
    if (!mayRun) {
      // Otherwise a declared worker would look unknown until the node next reads the store.
      switchToShards(now == Progress.DONE ? host.store().headers() : List.of());
    }
    if (now == Progress.DONE) {
      old().clear();
    } else {
      setup.membership().subscribe(event -> onMemberOfFresh(event.member()));
    }
  }

  private void switchToShards(List<Ownership> stored) {
    isStoreHeld = false;
    mayRun = true;
    host.part()
        .execute(
            () -> {
              host.learn(stored);
              forwarder.handOver();
              list.table.clear();
            });
  }

  private void refuseOldNodes() {
    if (!isRefusing) {
      isRefusing = true;
      setup.refuseOldNodes().run();
    }
  }

  private void onMemberOfFresh(Member member) {
    if (member.isUp() && StandIn.isOld(member) && member.metadata().arbiterReady()) {
      yieldTo(member.id());
    }
  }

  /** This node has begun without the workers of an older node, and would run them a second time. */
  private void yieldTo(NodeId other) {
    if (other.incarnation() < self().incarnation()) {
      host.refuse(
          "it has begun without the workers of node %s, which are of an older version; start it again"
              .formatted(other.name()));
    }
  }

  List<NodeName> oldNodes(Predicate<Member> isWanted) {
    return nodes(isWanted.and(StandIn::isOld));
  }

  private List<NodeName> nodes(Predicate<Member> isWanted) {
    return setup.membership().members().stream()
        .filter(isWanted)
        .map(it -> it.id().name())
        .toList();
  }

  @Override
  public void finish() {
    if (!isUnderWay()) {
      StandIn.super.finish();
    }
    List<NodeName> up = oldNodes(Member::isUp);
    checkState(up.isEmpty(), "expected no old node to be up, got: %s", up);
    checkState(isOldUsable(), "expected Hazelcast to see most nodes, got: fewer; try again");
    var _ =
        old().advance(Progress.WAITING, Progress.FORCED)
            || old().advance(Progress.CONVERTING, Progress.FORCED);
  }

  @Override
  public Optional<Status> status() {
    if (!isUnderWay()) {
      return Optional.empty();
    }
    List<NodeName> up = oldNodes(Member::isUp);
    if (progress != Progress.WAITING || up.isEmpty()) {
      String plain = "the oldest node converts the workers of the old nodes" + converted;
      return Optional.of(new Status(false, "no worker runs: " + problem.orElse(plain)));
    }
    List<NodeName> failed = oldNodes(it -> it.state() == MemberState.DEAD);
    String rest =
        failed.isEmpty()
            ? ""
            : "; %s have failed: replace them, or run 'roster finish-upgrade' at the end"
                .formatted(failed);
    return Optional.of(new Status(true, "the old nodes %s run all workers%s".formatted(up, rest)));
  }

  // Standing in for the shards

  private void tick(NameEvent.Subscription names) {
    if (!isActive()) {
      names.close();
      return;
    }
    var _ = host.part().after(TICK, () -> tick(names));
    list.tick(isUnderWay() && oldNodes(Member::isUp).isEmpty());
    forwarder.tick();
  }

  @Override
  public boolean onLinkUp(NodeId peer) {
    if (!mayRun) {
      host.part().execute(() -> list.greet(peer));
    }
    return !mayRun && !SHARDED_MEMORY_STORE.isIn(host.transport().protocol(peer.name()));
  }

  public void onMessage(NodeId from, DesiredMessage message) {
    if (!mayRun) {
      hasMetOld = true;
      host.part().execute(() -> handle(from, message));
    } else if (progress == Progress.FRESH
        && SHARDED_MEMORY_STORE.isIn(host.transport().protocol(from.name()))) {
      yieldTo(from);
    }
  }

  private void handle(NodeId from, DesiredMessage message) {
    switch (message) {
      case DesiredMessage.Digest(var sums) -> list.onDigest(from, sums);
      case DesiredMessage.Pull(var buckets) -> list.onPull(from, buckets);
      case DesiredMessage.Update(var entries) -> {
        list.onUpdate(entries);
        entries.forEach(entry -> forwarder.advance(entry.name()));
      }
      case DesiredMessage.NotStarted(var name, var failure) ->
          forwarder.onNotStarted(name, failure);
      case DesiredMessage.Wake _ -> {}
    }
  }

  @Override
  public void onCannotStart(ProcessName worker, String reason) {
    if (!mayRun) {
      host.part().execute(() -> forwarder.refuse(worker, reason));
    }
  }

  @Override
  public boolean offer(ShardId shard, ShardEnvelope envelope) {
    if (!isActive() && setup.demand().isDormant()) {
      envelope.fail(new CallFailure.NoSuchName(envelope.worker()));
      return true;
    }
    return isActive() && forwarder.offer(shard, envelope);
  }

  @Override
  public boolean offer(FleetRequest request) {
    // A dormant store has no worker to stop, and a stop that waited would hit a later one.
    return isActive() ? forwarder.offer(request) : setup.demand().isDormant();
  }

  /** Whether an old node would act on a change of the list. */
  boolean hasOldWorkers() {
    return progress == Progress.WAITING
        && !oldNodes(it -> it.isUp() && !it.metadata().leaving()).isEmpty();
  }

  @Override
  public Optional<Listing> listing() {
    return isActive() ? Optional.of(workers) : Optional.empty();
  }

  @Override
  public Optional<String> obstacle() {
    return isActive() ? Optional.of(describe()) : Optional.empty();
  }

  /** What it does or waits for, in words. */
  public String describe() {
    return status().map(Status::detail).orElse("this node is still joining its cluster");
  }

  @Override
  public void close(CallFailure failure) {
    isClosed = true;
    thread.interrupt();
    forwarder.close(failure);
  }
}
