package io.roster.node.hazelcast;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.workers.Departure;
import io.roster.node.hazelcast.internal.workers.HazelcastPartitions;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.internal.NameStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the embedded Hazelcast member that stores names and the states of workers. Thread-safe.
 *
 * <p>Gossip decides the membership and Hazelcast follows. The member starts when gossip has chosen
 * a founder or knows a running member. It restarts if it stops, or if it is on the smaller side of
 * a lasting disagreement with gossip.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class HazelcastArbiter implements AutoCloseable {

  private final Membership membership;
  private final Ticker ticker;
  private final MemberOffer offer;
  final MemberKeeper keeper;
  private final HazelcastPartitions partitions;
  private volatile @Nullable String leaveFailure;

  private HazelcastArbiter(
      HazelcastOptions options, InetSocketAddress listen, Membership membership, Ticker ticker)
      throws IOException {
    this.membership = membership;
    this.ticker = ticker;
    offer = new MemberOffer(options, listen, membership, ticker);
    keeper = new MemberKeeper(options, offer, membership, ticker);
    partitions = keeper.stores.partitions;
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
    arbiter.keeper.start();
    return arbiter;
  }

  /**
   * Tells the arbiter which nodes are reachable only through a relay. Hazelcast cannot use relays.
   */
  public void relayed(Predicate<NodeName> isRelayed) {
    keeper.views.relayed(isRelayed);
  }

  /**
   * Keeps the nodes that are set aside out of Hazelcast.
   *
   * @param holdsStates whether Hazelcast may hold states of workers
   * @hidden Internal: public only for Roster's own packages.
   */
  public void follow(SickNodes sick, BooleanSupplier holdsStates) {
    keeper.follow(sick, holdsStates);
  }

  /** Tells the arbiter that a link is up. If it is relayed, Hazelcast's connection may be cut. */
  public void linked(NodeId peer) {
    if (keeper.views.isRelayed(peer.name())) {
      keeper.failover.linkRelayed(keeper.views::isRelayed);
    }
  }

  /** Delays the founding of a Hazelcast cluster while this node may have others to meet. */
  public void looking(BooleanSupplier isLooking) {
    offer.isLooking = isLooking;
  }

  /**
   * Founds the cluster without a wait, for a node that knows no other and that no other can know.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public void foundAtOnce() {
    offer.isUnknown = true;
    keeper.checkSoon();
  }

  /** The nodes missing from Hazelcast, if there is no other difference and names still work. */
  public Set<String> workingWithout() {
    return keeper.views.workingWithout(members());
  }

  public NameStore store() {
    return keeper.stores.names;
  }

  public MemoryPartitions partitions() {
    return partitions;
  }

  /** See {@link HazelcastPartitions#conversionMarker}. */
  public Optional<String> conversionMarker() {
    return partitions.conversionMarker();
  }

  /** The address that peers dial. It may change after a failed start. */
  public InetSocketAddress address() {
    return offer.address();
  }

  /** Whether the member has joined. */
  public boolean isReady() {
    return keeper.running().isPresent();
  }

  /** Whether the member has not joined since it found members with another version running. */
  public boolean isWaitingForVersion() {
    return offer.isWaitingForVersion;
  }

  /** Whether every entry has its backups. Blocks while it asks the other members. */
  public boolean hasAllCopies() {
    var current = keeper.instance;
    return current != null
        && current.getLifecycleService().isRunning()
        && disagreement().isZero()
        && !keeper.quarantine.standsAside()
        && partitions.unjoined() == 0
        && new HazelcastInternals(current).silentMembers().isEmpty()
        && current.getPartitionService().isClusterSafe();
  }

  /** The copies of the partition that has the fewest, if this member knows. Does not block. */
  public Optional<Integer> fewestCopies() {
    return keeper.fewestCopies();
  }

  /** Whether every entry has had its backups at some time since this member joined. */
  public boolean hasReceivedCopies() {
    var current = keeper.instance;
    return current != null && keeper.copies.wereComplete(current) && partitions.unjoined() == 0;
  }

  /** The node ids of Hazelcast's members; empty until this member has joined. */
  public List<String> members() {
    return List.copyOf(new TreeSet<>(membersByAge()));
  }

  /** Like {@link #members}, but the oldest comes first, which is the master. */
  public List<String> membersByAge() {
    return keeper.running().map(HazelcastInternals::members).orElse(List.of());
  }

  /** The addresses of Hazelcast members that are not Roster nodes. Normally empty. */
  public List<String> foreignMembers() {
    return keeper.running().map(HazelcastInternals::foreignMembers).orElse(List.of());
  }

  /** How long Hazelcast and gossip have disagreed, across restarts. Zero before the first join. */
  public Duration disagreement() {
    return keeper.views.disagreement();
  }

  /** How often a disagreement has caused a restart of the member. */
  public long rebuilds() {
    return keeper.rebuilds.get();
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
        keeper.quarantine.standsAside() && !partitions.unshared.exist(membership.members());
    NodeId self = membership.self().id();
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
    leaveFailure = keeper.leave().orElse(leaveFailure);
    close();
  }

  /** Why {@link #leave} has not migrated all entries, if it has not. */
  public Optional<String> leaveFailure() {
    return Optional.ofNullable(leaveFailure);
  }

  @Override
  public void close() {
    keeper.close();
  }
}
