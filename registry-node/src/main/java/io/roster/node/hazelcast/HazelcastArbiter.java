package io.roster.node.hazelcast;

import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.hazelcast.port.MemberPort;
import io.roster.node.names.store.NameStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * Gossip is the authority, Hazelcast follows. Nobody starts a member until gossip has elected a
 * founder or knows one that has joined, so a cluster is founded once. Whom gossip gives up, Hazelcast
 * is told at once, on every node. Whom gossip sees alive, Hazelcast can find, on both sides of a
 * split, and is made to look for. Where the two disagree for long, the smaller side's members are started again: names do not
 * depend on it, for every owner writes its claims back.
 */

/**
 * The stores of names and of workers' records, on a Hazelcast member of this node. Starts the
 * member when gossip says that it may, keeps it in line with gossip, and starts it again when it
 * has ended. Thread-safe.
 */
public final class HazelcastArbiter implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HazelcastArbiter.class);
  private static final long LOOK_MILLIS = 250;

  /** Between two looks while Hazelcast and gossip agree; news of either cause one at once. */
  private static final long REST_MILLIS = 1_000;

  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long FOUND_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration SHUTDOWN_MAX = Duration.ofSeconds(5);

  private final HazelcastOptions options;
  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  private final ExecutorService sender;
  private final Exclusions exclusions;
  private final ViewGuard namesGuard;
  private final HazelcastNameStore names;
  private final HazelcastRecordStore records;
  private final List<BatchedMap<?, ?, ?>> maps;
  private final MemberPort port;
  private final ScheduledExecutorService thread;
  private final Failover failover;
  private final AtomicLong rebuilds = new AtomicLong();
  private volatile @Nullable HazelcastInstance instance;
  private volatile boolean isLeaving;
  private volatile boolean closed;
  private volatile Predicate<NodeName> isRelayed = _ -> false;

  /** Written by the thread alone. */
  private volatile InetSocketAddress address;

  /** Written by the thread alone. */
  private volatile ViewRepair repair;

  /** The present member's. Confined to the thread. */
  private @Nullable MergeSearch search;

  /** How often this node has looked. Confined to the thread. */
  private long looks;

  /** When this node last offered to found. Confined to the thread. */
  private long offeredNanos;

  /** When a start that failed may be tried again. Confined to the thread. */
  private long notBeforeNanos;

  private HazelcastArbiter(HazelcastOptions options, Membership membership, Ticker ticker)
      throws IOException {
    this.options = options;
    this.membership = membership;
    this.ticker = ticker;
    this.self = membership.self().id();
    this.address = freeAddress(options.bind());
    this.offeredNanos = ticker.nowNanos();
    this.notBeforeNanos = offeredNanos;
    this.repair = ViewRepair.within(options.rebuildAfter());
    this.sender =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("store@" + self.name()).factory());
    this.exclusions = new Exclusions(ticker);
    this.namesGuard = new ViewGuard(membership, () -> instance, this::decidesNames);
    this.names =
        new HazelcastNameStore(HazelcastConfigs.namesMap(options), this::objectionToNames, sender);
    this.records =
        new HazelcastRecordStore(
            HazelcastConfigs.recordsMap(options),
            new ViewGuard(membership, () -> instance, ViewGuard::isMostOf),
            sender);
    this.maps = List.of(names.map(), records.map());
    this.port = new MemberPort(self.name(), options.security(), ticker);
    this.thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("arbiter@" + self.name()).factory());
    this.failover = new Failover(membership, ticker, thread, () -> instance, maps);
    records.onMigrated(failover::migrated);
  }

  /**
   * Begins to look after a member; returns at once. The store answers {@code Unavailable} until the
   * member has joined.
   *
   * @throws IOException if the address cannot be bound
   */
  public static HazelcastArbiter start(
      HazelcastOptions options, Membership membership, Ticker ticker) throws IOException {
    var arbiter = new HazelcastArbiter(options, membership, ticker);
    membership.updateMetadata(present -> arbiter.announced(present, false));
    membership.subscribe(arbiter::memberEvent);
    arbiter.thread.execute(arbiter::look);
    return arbiter;
  }

  /** Says which nodes this one reaches through a relay only. Hazelcast has no relays. */
  public void relayed(Predicate<NodeName> isRelayed) {
    this.isRelayed = isRelayed;
  }

  /**
   * The nodes that Hazelcast lacks, if that is all it disagrees on and names work here
   * nevertheless.
   */
  public Set<String> workingWithout() {
    var seen = members();
    var views = Views.compare(self, membership.members(), seen);
    boolean works = ViewGuard.decidesNames(membership.members(), seen) || cannotReach(views);
    return works && views.gone().isEmpty() && views.strangers().isEmpty()
        ? views.missing()
        : Set.of();
  }

  /** Called when a view has changed, before the next operation uses it. */
  private boolean decidesNames(List<Member> gossip, Collection<String> hazelcast) {
    exclusions.update(
        Set.copyOf(hazelcast), Views.compare(self, gossip, List.copyOf(hazelcast)).missing());
    return ViewGuard.decidesNames(gossip, hazelcast);
  }

  private @Nullable String objectionToNames() {
    String reason = namesGuard.get();
    return reason == null && exclusions.areRecent()
        ? "Hazelcast has just excluded several nodes"
        : reason;
  }

  private boolean cannotReach(Views views) {
    return views.missing().stream().map(Views::nameOf).anyMatch(isRelayed);
  }

  /** The arbiter as names use it. */
  public NameStore store() {
    return names;
  }

  /** The store of workers' records. */
  public RecordStore records() {
    return records;
  }

  /** Where the member listens, or is to listen at the next try. */
  public InetSocketAddress address() {
    return address;
  }

  /** Whether the member has joined. */
  public boolean isReady() {
    var present = instance;
    return present != null && present.getLifecycleService().isRunning();
  }

  /**
   * Whether everything that is stored has its copies: the end of any one member loses nothing. Asks
   * the other members, and waits for them.
   */
  public boolean hasAllCopies() {
    var present = instance;
    return present != null
        && present.getLifecycleService().isRunning()
        && disagreement().isZero()
        && new HazelcastInside(present).silentMembers().isEmpty()
        && present.getPartitionService().isClusterSafe();
  }

  /**
   * The nodes that Hazelcast counts as members, by the text of their ids; none if it has not
   * joined.
   */
  public List<String> members() {
    var present = instance;
    return present == null || !present.getLifecycleService().isRunning()
        ? List.of()
        : List.copyOf(new TreeSet<>(new HazelcastInside(present).members()));
  }

  /**
   * The addresses of Hazelcast members that belong to no node. They should not exist: every node's
   * member says whose it is from the moment that it joins.
   */
  public List<String> foreignMembers() {
    var present = instance;
    return present == null || !present.getLifecycleService().isRunning()
        ? List.of()
        : new HazelcastInside(present).foreignMembers();
  }

  /**
   * For how long Hazelcast and gossip have disagreed about who is up, repairs included; zero if
   * they agree, and until the member has first joined.
   */
  public Duration disagreement() {
    return repair.lasting(ticker.nowNanos());
  }

  /** How often the member was started again because the two went on to disagree. */
  public long rebuilds() {
    return rebuilds.get();
  }

  /**
   * As {@link #close}, once the other members have everything that this one stores. To be called
   * while gossip counts this node as up: members give up one that is gone, with its copies.
   */
  public void leave() {
    isLeaving = true;
    membership.updateMetadata(metadata -> metadata.withArbiterReady(false));
    var present = instance;
    if (present != null) {
      end(present); // Meanwhile it goes on hearing of members that fail.
    }
    close();
  }

  @Override
  public void close() {
    closed = true;
    names.close();
    records.close();
    try {
      thread.shutdownNow();
      sender.shutdown();
      var present = instance;
      if (present != null) {
        end(present);
      }
    } finally {
      instance = null;
    }
  }

  /** Ends the member as Hazelcast itself does when it finds no way on. */
  void failMember() {
    var present = instance;
    if (present != null) {
      present.getLifecycleService().terminate();
    }
  }

  private void memberEvent(MemberEvent event) {
    if (closed) {
      return;
    }
    try {
      switch (event) {
        case MemberEvent.Suspected(Member member) ->
            thread.execute(() -> failover.silent(member.id()));
        case MemberEvent.Refuted(Member member) ->
            thread.execute(() -> failover.answersAgain(member.id()));
        case MemberEvent.Down _ -> thread.execute(failover::someFailed);
        case MemberEvent.Up(Member member) -> {
          thread.execute(() -> failover.answersAgain(member.id()));
          thread.execute(this::look);
        }
        case MemberEvent.Updated _ -> thread.execute(this::look);
      }
    } catch (RejectedExecutionException e) {
      // Closed since the look above: there is no Hazelcast left to tell.
    }
  }

  /** Looks now, and from then on regularly. */
  private void look() {
    lookOnce();
    boolean isAtRest = isReady() && repair.differing().isEmpty();
    long present = ++looks;
    failover.later(
        isAtRest ? REST_MILLIS : LOOK_MILLIS,
        () -> {
          if (looks == present) { // else a later one has planned the next
            look();
          }
        });
  }

  private void lookOnce() {
    try {
      if (closed || isLeaving) {
        return;
      }
      port.logRefusals();
      maps.forEach(BatchedMap::refuseOverdue);
      records.tick();
      var present = instance;
      if (present == null) {
        startIfAllowed();
      } else if (!present.getLifecycleService().isRunning()) {
        LOG.warn("name store: the Hazelcast member of {} has ended, starting another", self);
        repair = repair.ended(ticker.nowNanos());
        drop();
      } else {
        compare(present);
      }
    } catch (RuntimeException e) {
      if (!closed) { // else its start was broken off
        LOG.warn("name store: {}", e.toString(), e);
      }
    }
  }

  private void startIfAllowed() {
    if (ticker.nowNanos() - notBeforeNanos < 0) {
      return;
    }
    switch (Founding.decide(self, membership.members())) {
      case WAIT -> {}
      case OFFER -> {
        offeredNanos = ticker.nowNanos();
        membership.updateMetadata(present -> announced(present, false));
      }
      case FOUND -> {
        // Gossip may have yet to tell of others that offer, and two founders would have to merge.
        if (ticker.nowNanos() - offeredNanos >= FOUND_AFTER_NANOS) {
          begin("founding");
        }
      }
      case JOIN -> begin("joining");
    }
  }

  private void begin(String how) {
    notBeforeNanos = ticker.nowNanos() + AGAIN_NANOS;
    LOG.info(
        "name store: {} the Hazelcast cluster of {} at {}", how, options.clusterName(), address);
    var started = member();
    if (closed) {
      end(started);
      return;
    }
    started.getLifecycleService().addLifecycleListener(this::lifecycle);
    started
        .getPartitionService()
        .addPartitionLostListener(event -> partitionLost(event.getPartitionId()));
    started.getCluster().addMembershipListener(new MemberNews(() -> failover.later(0, this::look)));
    var inside = new HazelcastInside(started);
    inside.cancelPolling();
    inside.onConnectionLost(failover::connectionLost);
    search = new MergeSearch(self.name(), inside);
    instance = started;
    use(started);
    membership.updateMetadata(present -> announced(present, true));
  }

  private HazelcastInstance member() {
    var config =
        HazelcastConfigs.config(options, self, address, new GossipDiscovery(this::readyAddresses));
    boolean started = false;
    try {
      var member = port.start(config);
      started = true;
      return member;
    } finally {
      if (!started && !closed) {
        standBack();
      }
    }
  }

  /* Whoever cannot start a member must not keep those waiting that can. */
  private void standBack() {
    notBeforeNanos = ticker.nowNanos() + AGAIN_NANOS;
    membership.updateMetadata(NodeMetadata::withoutArbiter);
    if (options.bind().getPort() != 0) {
      return;
    }
    try {
      // Another process may have taken the one that was free when it was chosen.
      address = freeAddress(options.bind());
    } catch (IOException e) {
      LOG.warn("{}, trying {} again", e.getMessage(), address);
    }
  }

  private void lifecycle(LifecycleEvent event) {
    switch (event.getState()) {
      case MERGING -> {
        records.save();
        failover.merging(this::readyAddresses);
      }
      case MERGED, MERGE_FAILED -> repaired();
      case SHUTTING_DOWN, SHUTDOWN -> use(null);
      default -> {}
    }
  }

  private void use(@Nullable HazelcastInstance next) {
    names.use(next);
    records.use(next);
  }

  private void repaired() {
    names.map().repaired();
    records.repaired();
  }

  /**
   * Hazelcast reports this for every partition of a failed member, even if a backup had all of it.
   */
  private void partitionLost(int partition) {
    maps.forEach(map -> map.partitionLost(partition));
  }

  private void drop() {
    var present = instance;
    instance = null;
    use(null);
    membership.updateMetadata(metadata -> announced(metadata, false));
    if (present != null) {
      present.getLifecycleService().terminate();
    }
  }

  private void compare(HazelcastInstance present) {
    var inside = new HazelcastInside(present);
    var hazelcast = inside.members();
    var views = Views.compare(self, membership.members(), hazelcast);
    exclusions.update(Set.copyOf(hazelcast), views.missing());
    boolean isOutnumbered = !ViewGuard.isMostOf(membership.members(), hazelcast);
    if (isOutnumbered != membership.self().metadata().arbiterOutnumbered()) {
      membership.updateMetadata(metadata -> metadata.withArbiterOutnumbered(isOutnumbered));
    }
    if (cannotReach(views)) {
      // If it joined, writes would stall until Hazelcast has excluded a member again.
      repair = repair.ended(ticker.nowNanos());
    } else if (!views.missing().isEmpty() && search != null) {
      inside.connect(readyAddresses());
      search.begin();
    }
    resumeHeartbeats(inside, views);
    var step = repair.compare(views, ticker.nowNanos());
    repair = step.next();
    switch (step.action()) {
      case ViewRepair.Leave() -> {}
      case ViewRepair.Suspect(var nodes) -> {
        if (failover.mayTell()) {
          inside.suspect(nodes);
        }
      }
      case ViewRepair.Rebuild() -> {
        LOG.warn(
            "name store: Hazelcast sees {} and gossip {}, starting this node's member again",
            hazelcast,
            views.expected());
        rebuilds.incrementAndGet();
        records.save();
        drop();
      }
    }
  }

  /**
   * Two members that suspect each other send each other no heartbeats. The master would exclude one
   * of them even though their connection works again.
   */
  private void resumeHeartbeats(HazelcastInside inside, Views views) {
    var silent = inside.silentMembers();
    inside.beat(
        node ->
            silent.contains(node)
                && views.expected().contains(node)
                && !isRelayed.test(Views.nameOf(node)));
  }

  private List<InetSocketAddress> readyAddresses() {
    return membership.members().stream()
        .filter(member -> member.isUp() && !member.id().equals(self))
        .filter(member -> member.metadata().arbiterReady())
        .map(member -> member.metadata().arbiterAddress())
        .flatMap(Optional::stream)
        .toList();
  }

  private NodeMetadata announced(NodeMetadata metadata, boolean ready) {
    return metadata.withArbiter(address).withArbiterReady(ready).withArbiterOutnumbered(false);
  }

  /* Hazelcast wants to know its port beforehand, for others read it in the gossip. */
  private static InetSocketAddress freeAddress(InetSocketAddress bind) throws IOException {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(bind);
      return new InetSocketAddress(bind.getAddress(), socket.getLocalPort());
    } catch (IOException e) {
      throw new IOException("name store: cannot listen on " + bind + ": " + e.getMessage(), e);
    }
  }

  /* A graceful end hands over what the member keeps; it is cut short if that takes too long. */
  private static void end(HazelcastInstance instance) {
    var graceful =
        Thread.ofPlatform()
            .daemon()
            .name("arbiter-end")
            .start(() -> instance.getLifecycleService().shutdown());
    try {
      if (!graceful.join(SHUTDOWN_MAX)) {
        instance.getLifecycleService().terminate();
      }
    } catch (InterruptedException e) {
      instance.getLifecycleService().terminate();
      Thread.currentThread().interrupt();
    }
  }

  /** Runs an action whenever Hazelcast's member list changes. */
  private record MemberNews(Runnable action) implements MembershipListener {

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
