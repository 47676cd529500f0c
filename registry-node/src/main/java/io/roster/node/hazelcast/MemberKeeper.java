package io.roster.node.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.LifecycleEvent;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.Copies;
import io.roster.node.hazelcast.internal.Failover;
import io.roster.node.hazelcast.internal.Founding;
import io.roster.node.hazelcast.internal.GossipDiscovery;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import io.roster.node.hazelcast.internal.MemberAttributes;
import io.roster.node.hazelcast.internal.MixedVersions;
import io.roster.node.hazelcast.internal.faults.ClusterTime;
import io.roster.node.hazelcast.internal.faults.Quarantine;
import io.roster.node.hazelcast.internal.faults.StoreGuards;
import io.roster.node.hazelcast.internal.faults.StoreProbe;
import io.roster.node.hazelcast.internal.faults.ViewKeeper;
import io.roster.node.hazelcast.internal.workers.Departure;
import io.roster.node.hazelcast.internal.workers.ReplicaTable;
import io.roster.node.hazelcast.port.MemberPort;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.StateCopies;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Starts the member, keeps it in line with gossip, and restarts it, on the arbiter's thread. */
final class MemberKeeper {

  private static final Logger LOG = Loggers.of(HazelcastArbiter.class);
  private static final long CHECK_MILLIS = 250;

  /** The check interval while the views agree. A change of either view triggers a check. */
  private static final long IDLE_CHECK_MILLIS = 1_000;

  /** How long a join may wait for the names. It is well below Hazelcast's timeout. */
  private static final Duration JOIN_YIELD = Duration.ofSeconds(20);

  final MemberStores stores;
  final Quarantine quarantine;
  final ViewKeeper views;
  final Failover failover;
  final Copies copies;
  final AtomicLong rebuilds = new AtomicLong();
  private final MemberOffer offer;
  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  private final StoreGuards guards;
  private final ClusterTime time = new ClusterTime();
  private final MemberPort port;
  private final ScheduledExecutorService thread;
  private final MixedVersions mixedVersions = new MixedVersions();
  volatile @Nullable HazelcastInstance instance;
  private volatile boolean isLeaving;
  private volatile boolean closed;
  private volatile boolean hasYielded;
  private volatile BooleanSupplier holdsStates = () -> true;
  private volatile Consumer<StateCopies> onCopies = _ -> {};
  private long checks;

  MemberKeeper(HazelcastOptions options, MemberOffer offer, Membership membership, Ticker ticker) {
    this.offer = offer;
    this.membership = membership;
    this.ticker = ticker;
    self = membership.self().id();
    stores =
        new MemberStores(
            membership, () -> checkedGuards().ofNames(), () -> checkedGuards().ofWorkers());
    port = new MemberPort(self.name(), options.security(), ticker, MemberAttributes::refusal);
    copies = new Copies(self.name());
    thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("arbiter@" + self.name()).factory());
    failover = new Failover(membership, ticker, thread, () -> instance, stores.maps);
    quarantine = new Quarantine(membership, ticker, failover);
    guards = new StoreGuards(membership, ticker, () -> instance, quarantine);
    views = new ViewKeeper(membership, ticker, options.rebuildAfter(), quarantine, guards);
    port.filterPackets(this::hears);
    stores.migrations.onCompleted(failover::migrated);
    stores.migrations.onFailed(failover::migrationFailed);
  }

  void start() {
    offer.announce(false);
    membership.subscribe(this::memberEvent);
    thread.execute(this::check);
  }

  void follow(SickNodes sick, BooleanSupplier holdsStates) {
    this.holdsStates = holdsStates;
    onCopies = sick::setCopies;
    quarantine.follow(sick);
    sick.probeStoreWith(new StoreProbe(membership, this::running, views::isRelayed)::probe);
    sick.onChange(this::checkSoon);
  }

  /** Migrates the member's entries and stops it. Returns why not all have migrated. */
  Optional<String> leave() {
    isLeaving = true;
    membership.updateMetadata(metadata -> metadata.withArbiterReady(false).withLeaving(true));
    var current = instance;
    if (current == null) {
      return Optional.empty();
    }
    // Failures of other members are still handled meanwhile.
    var failure = Departure.shutDown(current, ticker);
    instance = null;
    return failure;
  }

  void close() {
    closed = true;
    stores.close();
    try {
      thread.shutdownNow();
      var current = instance;
      if (current != null) {
        var _ = Departure.shutDown(current, ticker);
      }
    } finally {
      instance = null;
    }
  }

  Optional<HazelcastInternals> running() {
    return HazelcastInternals.ifRunning(instance);
  }

  Optional<Integer> fewestCopies() {
    try {
      return running().flatMap(member -> new ReplicaTable(member.node()).fewestCopies());
    } catch (HazelcastInstanceNotActiveException e) {
      return Optional.empty();
    }
  }

  private boolean hears(Address sender) {
    time.check();
    return !quarantine.ignores(sender);
  }

  private StoreGuards checkedGuards() {
    time.check();
    return guards;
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
        checkSoon();
      }
      case MemberEvent.Updated _ -> checkSoon();
    }
  }

  void checkSoon() {
    failover.later(0, this::check);
  }

  /** Checks now and schedules the next check. */
  private void check() {
    checkOnce();
    boolean isIdle = running().isPresent() && views.agrees() && !quarantine.isPending();
    long busyMillis =
        offer.hasStarted || offer.isWaitingForVersion
            ? CHECK_MILLIS
            : MemberOffer.START_CHECK_MILLIS;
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
      onCopies.accept(stateCopies());
      port.logRefusals();
      mixedVersions.log(membership.members());
      stores.tick();
      var current = instance;
      if (current == null) {
        offer.startIfAllowed(this::startMember, views::reset);
      } else if (!current.getLifecycleService().isRunning()) {
        LOG.warn("name store: the Hazelcast member of {} has stopped, restarting it", self);
        drop();
      } else {
        compare(current);
        quarantine.announce(stores.partitions.unshared);
      }
    } catch (RuntimeException | LinkageError e) {
      if (!closed) { // closing interrupts a start
        LOG.warn("name store: {}", e.toString(), e);
      }
    }
  }

  private StateCopies stateCopies() {
    if (!holdsStates.getAsBoolean()) {
      return StateCopies.NONE;
    }
    return stores.partitions.isRebalancing() ? StateCopies.MOVING : StateCopies.AT_REST;
  }

  private void startMember() {
    var started = member();
    try {
      started.getLifecycleService().addLifecycleListener(this::lifecycle);
      started.getPartitionService().addPartitionLostListener(failover::partitionLost);
      started.getCluster().addMembershipListener(new OnMembershipChange(this::membersChanged));
      var internals = new HazelcastInternals(started);
      internals.requireNoOldMember(); // gossip may not know it yet
      internals.cancelPolling();
      time.steady(internals);
      internals.onConnections(failover::connectionChanged, failover::connectionLost);
      if (!offer.hasStarted && !closed) {

        offer.awaitCompanions(internals, () -> closed || isLeaving);
      }
    } catch (RuntimeException e) {
      offer.announce(false);
      var _ = Departure.shutDown(started, ticker); // it would keep the port from the next attempt
      throw e;
    }
    if (closed) {
      var _ = Departure.shutDown(started, ticker);
      return;
    }
    instance = started;
    offer.isWaitingForVersion = false;
    stores.use(started);
    offer.announce(true);
    checkSoon();
  }

  private void membersChanged() {
    failover.membersChanged();
    checkSoon();
  }

  private HazelcastInstance member() {
    var config = offer.config(new GossipDiscovery(this::discover));
    stores.partitions.addTo(config);
    boolean started = false;
    try {
      var member = port.start(config);
      started = true;
      return member;
    } finally {
      if (!started && !closed) {
        offer.withdraw();
      }
    }
  }

  private void lifecycle(LifecycleEvent event) {
    switch (event.getState()) {
      case MERGING -> {
        guards.returned.onMerge();
        failover.merging(this::readyAddresses);
      }
      case MERGED, MERGE_FAILED -> stores.repaired();
      case SHUTTING_DOWN, SHUTDOWN -> stores.use(null);
      default -> {}
    }
  }

  private void drop() {
    views.ended();
    var current = instance;
    instance = null;
    stores.use(null);
    offer.announce(false);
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
    if (views.align(member, this::readyAddresses, stores.names.shouldYield())) {
      rebuilds.incrementAndGet();
      guards.returned.onMerge();
      drop();
    } else if (!lacksStates && !views.mayMergeSoon(member.members())) {
      copies.watch(current);
    }
  }

  /** A member that joins gets its share of all records, which would slow the names' snapshots. */
  private List<InetSocketAddress> discover() {
    if (instance == null && !hasYielded && !readyAddresses().isEmpty()) {
      hasYielded = true;
      stores.names.awaitTurn(JOIN_YIELD);
    }
    // Nobody would reply to a node that is set aside. It starts alone, and merges later.
    return quarantine.isKeptOut() ? List.of() : readyAddresses();
  }

  /** None while a member is too old, because any other could be in its cluster. */
  private List<InetSocketAddress> readyAddresses() {
    var members = membership.members();
    if (Founding.oldMembers(members).isPresent()) {
      return List.of();
    }
    return members.stream()
        .filter(member -> member.isUp() && !member.id().equals(self))
        .filter(member -> member.metadata().arbiterReady())
        .filter(member -> !quarantine.ignores(member.id().name()))
        .filter(member -> HazelcastVersion.of(member).equals(offer.version))
        .map(member -> member.metadata().arbiterAddress())
        .flatMap(Optional::stream)
        .toList();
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
