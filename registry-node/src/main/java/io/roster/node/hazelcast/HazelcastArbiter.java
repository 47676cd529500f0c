package io.roster.node.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.LifecycleEvent;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.hazelcast.internal.Copies;
import io.roster.node.hazelcast.internal.Failover;
import io.roster.node.hazelcast.internal.Founding;
import io.roster.node.hazelcast.internal.GossipDiscovery;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import io.roster.node.hazelcast.internal.MemberAttributes;
import io.roster.node.hazelcast.internal.MixedVersions;
import io.roster.node.hazelcast.internal.PartitionBatches;
import io.roster.node.hazelcast.internal.faults.ClusterTime;
import io.roster.node.hazelcast.internal.faults.Quarantine;
import io.roster.node.hazelcast.internal.faults.StoreGuards;
import io.roster.node.hazelcast.internal.faults.StoreProbe;
import io.roster.node.hazelcast.internal.faults.ViewKeeper;
import io.roster.node.hazelcast.internal.names.HazelcastNameStore;
import io.roster.node.hazelcast.internal.workers.Departure;
import io.roster.node.hazelcast.internal.workers.HazelcastPartitions;
import io.roster.node.hazelcast.internal.workers.HazelcastRecordStore;
import io.roster.node.hazelcast.internal.workers.ReplicaTable;
import io.roster.node.hazelcast.port.MemberPort;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.internal.NameStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the embedded Hazelcast member that stores names and worker records. Thread-safe.
 *
 * <p>Gossip decides the membership and Hazelcast follows. The member starts when gossip has chosen
 * a founder or knows a running member. It restarts if it stops, or if it is on the smaller side of
 * a lasting disagreement with gossip.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class HazelcastArbiter implements AutoCloseable {

  private static final Logger LOG = Loggers.of(HazelcastArbiter.class);
  private static final long CHECK_MILLIS = 250;
  private static final long START_CHECK_MILLIS = 25;

  /** The check interval while the views agree. A change of either view triggers a check. */
  private static final long IDLE_CHECK_MILLIS = 1_000;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long FOUND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LOOKING_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);
  private static final long COMPANIONS_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** How long a join may wait for the names. It is well below Hazelcast's timeout. */
  private static final Duration JOIN_YIELD = Duration.ofSeconds(20);

  private final HazelcastOptions options;
  private final InetSocketAddress listen;
  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  private final Quarantine quarantine;
  private final StoreGuards guards;
  private final ViewKeeper views;
  private final ClusterTime time = new ClusterTime();
  private final HazelcastNameStore names;
  final HazelcastRecordStore records;
  private final HazelcastPartitions partitions;
  private final List<PartitionBatches<?, ?>> maps;
  private final MemberPort port;
  private final ScheduledExecutorService thread;
  private final Failover failover;
  private final Copies copies;
  private final HazelcastVersion version = HazelcastVersion.local();
  private final MixedVersions mixedVersions = new MixedVersions();
  private final AtomicLong rebuilds = new AtomicLong();
  private volatile @Nullable HazelcastInstance instance;
  private volatile boolean isLeaving;
  private volatile boolean closed;
  private volatile @Nullable String leaveFailure;
  private volatile boolean refusesOld;
  private volatile boolean hasYielded;
  private volatile boolean isUnknown;
  private volatile BooleanSupplier holdsStates = () -> true;

  // Only the arbiter thread writes the following fields.
  private volatile InetSocketAddress bound;

  private volatile boolean isWaitingForVersion;

  private long checks;

  private boolean hasStarted;

  private volatile BooleanSupplier isLooking = () -> false;

  /** When this node last offered to found. Confined to the thread. */
  private long offeredNanos;

  private long notBeforeNanos;

  private HazelcastArbiter(
      HazelcastOptions options, InetSocketAddress listen, Membership membership, Ticker ticker)
      throws IOException {
    this.options = options;
    this.membership = membership;
    this.ticker = ticker;
    this.self = membership.self().id();
    this.listen = listen;
    this.bound = freeAddress(listen);
    this.offeredNanos = ticker.nowNanos();
    this.notBeforeNanos = offeredNanos;
    this.names = new HazelcastNameStore(HazelcastConfigs.NAMES_MAP, this::namesUnavailableReason);
    this.records =
        new HazelcastRecordStore(HazelcastConfigs.RECORDS_MAP, this::recordsUnavailableReason);
    this.partitions =
        new HazelcastPartitions(membership, this::recordsUnavailableReason, records.migrations());
    this.maps = List.of(names.map(), records.map(), partitions.batches);
    this.port = new MemberPort(self.name(), options.security(), ticker);
    this.copies = new Copies(self.name());
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("arbiter@" + self.name()).factory());
    this.failover = new Failover(membership, ticker, thread, () -> instance, maps);
    this.quarantine = new Quarantine(membership, ticker, failover);
    this.guards = new StoreGuards(membership, ticker, () -> instance, quarantine);
    this.views = new ViewKeeper(membership, ticker, options.rebuildAfter(), quarantine, guards);
    port.filterPackets(this::hears);
    records.migrations().onCompleted(failover::migrated);
    records.migrations().onFailed(failover::migrationFailed);
  }

  /**
   * Listens on the address in the options.
   *
   * @deprecated pass the address to listen on
   */
  @Deprecated
  public static HazelcastArbiter start(
      HazelcastOptions options, Membership membership, Ticker ticker) throws IOException {
    return start(options, options.bind(), membership, ticker);
  }

  /**
   * Returns immediately. The stores are unavailable until the member has joined.
   *
   * @param listen the address in the options, a wildcard, or one to which NAT translates it
   * @throws IOException if the address cannot be bound
   */
  public static HazelcastArbiter start(
      HazelcastOptions options, InetSocketAddress listen, Membership membership, Ticker ticker)
      throws IOException {
    var arbiter = new HazelcastArbiter(options, listen, membership, ticker);
    membership.updateMetadata(current -> arbiter.announced(current, false));
    membership.subscribe(arbiter::memberEvent);
    arbiter.thread.execute(arbiter::check);
    return arbiter;
  }

  /**
   * Tells the arbiter which nodes are reachable only through a relay. Hazelcast cannot use relays.
   */
  public void relayed(Predicate<NodeName> isRelayed) {
    views.relayed(isRelayed);
  }

  /**
   * Keeps the nodes that are set aside out of Hazelcast.
   *
   * @param holdsStates whether Hazelcast may hold states of workers
   * @hidden Internal: public only for Roster's own packages.
   */
  public void follow(SickNodes sick, BooleanSupplier holdsStates) {
    this.holdsStates = holdsStates;
    quarantine.follow(sick);
    sick.probeStoreWith(new StoreProbe(membership, this::running, views::isRelayed)::probe);
    sick.onChange(() -> failover.later(0, this::check));
  }

  /** Tells the arbiter that a link is up. If it is relayed, Hazelcast's connection may be cut. */
  public void linked(NodeId peer) {
    if (views.isRelayed(peer.name())) {
      failover.linkRelayed(views::isRelayed);
    }
  }

  /** Delays the founding of a Hazelcast cluster while this node may have others to meet. */
  public void looking(BooleanSupplier isLooking) {
    this.isLooking = isLooking;
  }

  /**
   * Founds the cluster without a wait, for a node that knows no other and that no other can know.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public void foundAtOnce() {
    isUnknown = true;
    failover.later(0, this::check);
  }

  /** The nodes missing from Hazelcast, if there is no other difference and names still work. */
  public Set<String> workingWithout() {
    return views.workingWithout(members());
  }

  private boolean hears(Address sender) {
    time.check();
    return !quarantine.ignores(sender);
  }

  private @Nullable String namesUnavailableReason() {
    time.check();
    return guards.ofNames();
  }

  private @Nullable String recordsUnavailableReason() {
    time.check();
    return guards.ofRecords();
  }

  public NameStore store() {
    return names;
  }

  public RecordStore records() {
    return records;
  }

  public MemoryPartitions partitions() {
    return partitions;
  }

  /** Neither admits nor joins members of a version whose memory store has no shards. */
  public void refuseOldMembers() {
    refusesOld = true;
    port.requireAttribute(MemberAttributes.SHARDS);
  }

  /** The address that peers dial. It may change after a failed start. */
  public InetSocketAddress address() {
    return options.advertised(bound);
  }

  /** Whether the member has joined. */
  public boolean isReady() {
    return running().isPresent();
  }

  /** Whether the member has not joined since it found members with another version running. */
  public boolean isWaitingForVersion() {
    return isWaitingForVersion;
  }

  private Optional<HazelcastInternals> running() {
    return HazelcastInternals.ifRunning(instance);
  }

  /** Whether every entry has its backups. Blocks while it asks the other members. */
  public boolean hasAllCopies() {
    var current = instance;
    return current != null
        && current.getLifecycleService().isRunning()
        && disagreement().isZero()
        && !quarantine.standsAside()
        && partitions.unjoined() == 0
        && new HazelcastInternals(current).silentMembers().isEmpty()
        && current.getPartitionService().isClusterSafe();
  }

  /** The copies of the partition that has the fewest, if this member knows. Does not block. */
  public Optional<Integer> fewestCopies() {
    try {
      return running().flatMap(member -> new ReplicaTable(member.node()).fewestCopies());
    } catch (HazelcastInstanceNotActiveException e) {
      return Optional.empty();
    }
  }

  /** Whether every entry has had its backups at some time since this member joined. */
  public boolean hasReceivedCopies() {
    var current = instance;
    return current != null && copies.wereComplete(current) && partitions.unjoined() == 0;
  }

  /** The node ids of Hazelcast's members; empty until this member has joined. */
  public List<String> members() {
    return List.copyOf(new TreeSet<>(membersByAge()));
  }

  /** Like {@link #members}, but the oldest comes first, which is the master. */
  public List<String> membersByAge() {
    return running().map(HazelcastInternals::members).orElse(List.of());
  }

  /** The addresses of Hazelcast members that are not Roster nodes. Normally empty. */
  public List<String> foreignMembers() {
    return running().map(HazelcastInternals::foreignMembers).orElse(List.of());
  }

  /** How long Hazelcast and gossip have disagreed, across restarts. Zero before the first join. */
  public Duration disagreement() {
    return views.disagreement();
  }

  /** How often a disagreement has caused a restart of the member. */
  public long rebuilds() {
    return rebuilds.get();
  }

  /**
   * If this member is alone, waits for a node that is about to join or merge. Otherwise {@link
   * #leave} would have nobody to give the copies to.
   */
  public void awaitHeir() {
    leaveFailure = Departure.awaitSuccessor(this::possibleSuccessors, ticker).orElse(null);
  }

  private List<NodeName> possibleSuccessors() {
    // A node that is set aside has only outdated copies, unless it has been the side of a split.
    boolean isOutdated =
        quarantine.standsAside() && !partitions.unshared.exist(membership.members());
    return members().size() > 1 || isOutdated
        ? List.of()
        : membership.members().stream()
            .filter(it -> it.isUp() && !it.id().equals(self) && !it.metadata().leaving())
            .map(it -> it.id().name())
            .toList();
  }

  /**
   * Migrates this member's entries, then closes. Waits for as long as that makes progress. Call it
   * before leaving gossip, or the other members drop this one with its entries.
   */
  public void leave() {
    leaveFailure = Departure.awaitMerge(partitions::unjoined, ticker).orElse(leaveFailure);
    isLeaving = true;
    membership.updateMetadata(metadata -> metadata.withArbiterReady(false).withLeaving(true));
    var current = instance;
    if (current != null) {
      // Failures of other members are still handled meanwhile.
      leaveFailure = Departure.shutDown(current, ticker).orElse(leaveFailure);
      instance = null;
    }
    close();
  }

  /** Why {@link #leave} has not migrated all entries, if it has not. */
  public Optional<String> leaveFailure() {
    return Optional.ofNullable(leaveFailure);
  }

  @Override
  public void close() {
    closed = true;
    names.close();
    records.close();
    partitions.close();
    try {
      thread.shutdownNow();
      var current = instance;
      if (current != null) {
        shutDown(current);
      }
    } finally {
      instance = null;
    }
  }

  private void memberEvent(MemberEvent event) {
    if (closed) {
      return;
    }
    var node = event.member().id();
    switch (event) {
      case MemberEvent.Suspected _ -> failover.later(0, () -> failover.silent(node));
      case MemberEvent.Refuted _ -> failover.later(0, () -> failover.recovered(node));
      case MemberEvent.Down _ -> {
        guards.returned.onDown(node, membership.members());
        failover.later(0, failover::nodeFailed);
        failover.later(0, this::applyVerdict);
      }
      case MemberEvent.Up _ -> {
        guards.returned.onUp(node);
        failover.later(0, () -> failover.recovered(node));
        failover.later(0, this::check);
      }
      case MemberEvent.Updated _ -> failover.later(0, this::check);
    }
  }

  /** Checks now and schedules the next check. */
  private void check() {
    checkOnce();
    boolean isIdle = isReady() && views.agrees() && !quarantine.isPending();
    long busyMillis = hasStarted || isWaitingForVersion ? CHECK_MILLIS : START_CHECK_MILLIS;
    long current = ++checks;
    failover.later(
        isIdle ? IDLE_CHECK_MILLIS : busyMillis,
        () -> {
          if (checks == current) { // otherwise a later check has scheduled its own
            check();
          }
        });
  }

  private void checkOnce() {
    try {
      if (closed || isLeaving) {
        return;
      }
      time.check(); // or all members would seem silent, and get heartbeats with a wrong time
      applyVerdict();
      port.logRefusals();
      mixedVersions.log(membership.members());
      maps.forEach(PartitionBatches::refuseOverdue);
      records.tick();
      partitions.tick();
      var current = instance;
      if (current == null) {
        startIfAllowed();
      } else if (!current.getLifecycleService().isRunning()) {
        LOG.warn("name store: the Hazelcast member of {} has stopped, restarting it", self);
        drop();
      } else {
        compare(current);
        quarantine.announce(partitions.unshared);
      }
    } catch (RuntimeException | LinkageError e) {
      if (!closed) { // closing interrupts a start
        LOG.warn("name store: {}", e.toString(), e);
      }
    }
  }

  private void startIfAllowed() {
    if (ticker.nowNanos() - notBeforeNanos < 0) {
      return;
    }
    switch (Founding.decide(self, version, membership.members())) {
      case WAIT -> {}
      case OFFER -> {
        offeredNanos = ticker.nowNanos();
        membership.updateMetadata(current -> announced(current, false));
      }
      case FOUND -> {
        // Wait for other offers, because two founders would have to merge. A cluster that
        // knows this address from an earlier start also pings it within that time.
        long waited = ticker.nowNanos() - offeredNanos;
        if (waited >= (isLooking.getAsBoolean() ? LOOKING_NANOS_MAX : FOUND_AFTER_NANOS)
            || (isUnknown && !hasStarted && membership.members().size() == 1)) {
          startMember("founding");
        }
      }
      case JOIN -> startMember("joining");
      case OTHER_VERSION -> {
        isWaitingForVersion = true;
        offeredNanos = ticker.nowNanos();
        views.reset();
      }
    }
  }

  private void startMember(String how) {
    notBeforeNanos = ticker.nowNanos() + RETRY_NANOS;
    LOG.info(
        "name store: {} the Hazelcast cluster of {} at {}", how, options.clusterName(), address());
    var started = member();
    try {
      started.getLifecycleService().addLifecycleListener(this::lifecycle);
      started.getPartitionService().addPartitionLostListener(failover::partitionLost);
      started.getCluster().addMembershipListener(new OnMembershipChange(this::membersChanged));
      var internals = new HazelcastInternals(started);
      internals.cancelPolling();
      time.steady(internals);
      internals.onConnections(failover::connectionChanged, failover::connectionLost);
      if (!hasStarted && !closed) {
        hasStarted = true;
        awaitCompanions(internals);
      }
    } catch (RuntimeException e) {
      membership.updateMetadata(current -> announced(current, false));
      shutDown(started); // it would keep the port from the next attempt
      throw e;
    }
    if (closed) {
      shutDown(started);
      return;
    }
    instance = started;
    isWaitingForVersion = false;
    use(started);
    membership.updateMetadata(current -> announced(current, true));
    failover.later(0, this::check);
  }

  /**
   * The first use of a new cluster assigns its partitions. If the nodes that start together have
   * joined by then, none has to migrate, which would take longer than the rest of their start.
   */
  private void awaitCompanions(HazelcastInternals member) {
    BooleanSupplier isEarly =
        () ->
            !closed
                && !isLeaving
                && !member.hasPartitions()
                && Founding.expectsMore(version, membership.members(), member.members());
    if (isEarly.getAsBoolean()) {
      membership.updateMetadata(current -> announced(current, true));
      long start = System.nanoTime();
      while (isEarly.getAsBoolean() && System.nanoTime() - start < COMPANIONS_NANOS_MAX) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(START_CHECK_MILLIS));
      }
    }
  }

  private void membersChanged() {
    failover.membersChanged();
    failover.later(0, this::check);
  }

  private HazelcastInstance member() {
    var config = HazelcastConfigs.config(options, self, bound, new GossipDiscovery(this::discover));
    partitions.addTo(config);
    boolean started = false;
    try {
      var member = port.start(config);
      started = true;
      return member;
    } finally {
      if (!started && !closed) {
        withdrawOffer();
      }
    }
  }

  /** Lets another node found the cluster after a failed start. */
  private void withdrawOffer() {
    notBeforeNanos = ticker.nowNanos() + RETRY_NANOS;
    membership.updateMetadata(NodeMetadata::withoutArbiter);
    if (listen.getPort() != 0) {
      return;
    }
    try {
      // Another process may have taken the port.
      bound = freeAddress(listen);
    } catch (IOException e) {
      LOG.warn("{}, trying {} again", e.getMessage(), bound);
    }
  }

  private void lifecycle(LifecycleEvent event) {
    switch (event.getState()) {
      case MERGING -> {
        saveRecords();
        failover.merging(this::readyAddresses);
      }
      case MERGED, MERGE_FAILED -> repaired();
      case SHUTTING_DOWN, SHUTDOWN -> use(null);
      default -> {}
    }
  }

  /** Stops the writes of a split's side first, or the saved records could lack one. */
  private void saveRecords() {
    guards.returned.onMerge();
    records.save();
  }

  private void use(@Nullable HazelcastInstance next) {
    names.use(next);
    records.use(next);
    partitions.use(next);
  }

  private void repaired() {
    names.map().repaired();
    records.repaired();
    partitions.tick();
  }

  private void drop() {
    views.ended();
    var current = instance;
    instance = null;
    use(null);
    membership.updateMetadata(metadata -> announced(metadata, false));
    if (current != null) {
      current.getLifecycleService().terminate();
    }
  }

  private void applyVerdict() {
    var member = running();
    quarantine.update(
        member.map(HazelcastInternals::members).orElse(List.of()),
        () ->
            member
                .filter(_ -> holdsStates.getAsBoolean())
                .map(it -> new ReplicaTable(it.node()).holders())
                .orElse(List.of()));
  }

  private void compare(HazelcastInstance current) {
    var member = new HazelcastInternals(current);
    boolean lacksStates = quarantine.standsAside() && holdsStates.getAsBoolean();
    if (views.align(member, this::readyAddresses, names.shouldYield())) {
      rebuilds.incrementAndGet();
      saveRecords();
      drop();
    } else if (!lacksStates && !views.mayMergeSoon(member.members())) {
      copies.watch(current);
    }
  }

  /** A member that joins gets its share of all records, which would slow the names' snapshots. */
  private List<InetSocketAddress> discover() {
    if (instance == null && !hasYielded && !readyAddresses().isEmpty()) {
      hasYielded = true;
      names.awaitTurn(JOIN_YIELD);
    }
    // Nobody would reply to a node that is set aside. It starts alone, and merges later.
    return quarantine.isKeptOut() ? List.of() : readyAddresses();
  }

  private List<InetSocketAddress> readyAddresses() {
    return membership.members().stream()
        .filter(member -> member.isUp() && !member.id().equals(self))
        .filter(member -> member.metadata().arbiterReady())
        .filter(member -> !quarantine.ignores(member.id().name()))
        .filter(member -> HazelcastVersion.of(member).equals(version))
        .filter(member -> !refusesOld || !StandIn.isOld(member))
        .map(member -> member.metadata().arbiterAddress())
        .flatMap(Optional::stream)
        .toList();
  }

  private NodeMetadata announced(NodeMetadata metadata, boolean ready) {
    return version
        .announcedIn(metadata)
        .withArbiter(address())
        .withArbiterReady(ready)
        .withArbiterOutnumbered(false);
  }

  /** Chooses the port before the member starts, because gossip announces it. */
  private static InetSocketAddress freeAddress(InetSocketAddress bind) throws IOException {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(bind);
      return new InetSocketAddress(bind.getAddress(), socket.getLocalPort());
    } catch (IOException e) {
      throw new IOException("name store: cannot listen on " + bind + ": " + e.getMessage(), e);
    }
  }

  private void shutDown(HazelcastInstance member) {
    var _ = Departure.shutDown(member, ticker);
  }

  private record OnMembershipChange(Runnable action) implements MembershipListener {

    @Override
    public void memberAdded(MembershipEvent event) {
      action.run();
    }

    @Override
    public void memberRemoved(MembershipEvent event) {
      action.run();
    }
  }
}
