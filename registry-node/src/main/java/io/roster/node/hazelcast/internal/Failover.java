package io.roster.node.hazelcast.internal;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.partition.PartitionLostEvent;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports failures that gossip detects to Hazelcast, to shorten its timeouts. {@link #silent},
 * {@link #recovered} and {@link #nodeFailed} are confined to the arbiter thread.
 *
 * <p>Gossip knows of a failure within 1.5 s. Hazelcast alone takes 3 to 15 s, in consecutive waits
 * that are not configurable: for heartbeats, after a failed migration, for lost backups and
 * replies, for TCP's retransmissions, and before a removed member may join again. In return for
 * shorter waits, an operation that takes over 0.25 s just after a failure is retried, which adds
 * load.
 */
public final class Failover {

  private static final Logger LOG = Loggers.of(Failover.class);

  /** How long Hazelcast may take to replace a member that has failed. */
  private static final long FAILOVER_MILLIS = 2_000;

  private static final long FAILOVER_POLL_MILLIS = 100;

  private static final long PRECAUTION_MILLIS = 5_000;

  /** Gossip resolves a suspicion within this many polls. */
  private static final int SUSPECT_POLLS_MAX = 20;

  private static final long SUSPECT_POLL_MILLIS = 50;

  /** When to check a partition after its migration. */
  private static final List<Long> MIGRATED_MILLIS = List.of(300L, 600L);

  /** When to end the pause after a failed migration. The report can precede the pause. */
  private static final List<Long> RESUME_MILLIS = List.of(100L, 300L);

  /** A new member completes its startup within this time. */
  private static final Duration STARTUP = Duration.ofSeconds(5);

  /** The first heartbeat may only open a connection, or reach a master that is still new. */
  private static final List<Long> HEARTBEAT_MILLIS = List.of(0L, 50L, 150L, 400L);

  private static final long BACK_MILLIS = 200;

  private static final long JOIN_ASK_MILLIS = 200;
  private static final int JOIN_ASKS_MAX = 25;

  /**
   * After a shorter silence TCP retransmits within a second. Replacing a connection loses the
   * messages on it, which can cost more.
   */
  private static final long SILENT_MILLIS = 700;

  /** When to look for a cut after a link has moved to a relay. */
  private static final List<Long> CUT_MILLIS = List.of(0L, 300L, 600L, 1_000L, 1_500L);

  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  private final ScheduledExecutorService thread;
  private final Supplier<@Nullable HazelcastInstance> instance;
  private final List<PartitionBatches<?, ?>> maps;

  private final Map<NodeName, Long> silentNanos = new HashMap<>();
  private final Set<Integer> lost = ConcurrentHashMap.newKeySet();
  private final Set<Integer> promoted = ConcurrentHashMap.newKeySet();
  private volatile long changedNanos;

  public Failover(
      Membership membership,
      Ticker ticker,
      ScheduledExecutorService thread,
      Supplier<@Nullable HazelcastInstance> instance,
      List<PartitionBatches<?, ?>> maps) {
    this.membership = membership;
    this.ticker = ticker;
    this.self = membership.self().id();
    this.thread = thread;
    this.instance = instance;
    this.maps = maps;
    this.changedNanos = ticker.nowNanos();
  }

  public void silent(NodeId node) {
    long now = ticker.nowNanos();
    silentNanos.put(node.name(), now);
    later(
        SILENT_MILLIS,
        () ->
            ifRunning(
                internals -> {
                  // Gossip may suspect a node that is only busy.
                  if (internals.hasReceived(node.toString(), Duration.ofMillis(SILENT_MILLIS))) {
                    silentNanos.remove(node.name(), now);
                  }
                }));
  }

  public void recovered(NodeId node) {
    var since = silentNanos.remove(node.name());
    long silence = since == null ? 0 : ticker.nowNanos() - since;
    if (silence > TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS)) {
      ifRunning(
          internals -> internals.replaceConnections(node.toString(), Duration.ofNanos(silence)));
      // The other node may have declared this one dead, and removes it at about that time.
      later(BACK_MILLIS, () -> ifRunning(internals -> internals.heartbeat(_ -> true)));
    }
  }

  /**
   * Handles a dead node. A new master waits seconds for dead members that it does not suspect, so
   * each node reports all dead nodes at once.
   */
  public void nodeFailed() {
    nodeFailed(SUSPECT_POLLS_MAX);
  }

  private void nodeFailed(int pollsLeft) {
    withMember(
        internals -> {
          var members = internals.members();
          if (pollsLeft > 0 && Views.hasSuspect(membership.members(), members)) {
            later(SUSPECT_POLL_MILLIS, () -> nodeFailed(pollsLeft - 1));
          } else {
            drop(Views.compare(self, membership.members(), members).gone());
          }
        });
  }

  /** Has Hazelcast replace these members, and ends the waits for them. */
  public void drop(Collection<String> nodes) {
    withMember(internals -> internals.suspect(nodes));
    repeat(
        () -> {
          withMember(HazelcastInternals::resumeMigration);
          failStalled(_ -> true);
        });
  }

  /** Excludes one end of a connection that has failed, after its link has moved to a relay. */
  public void linkRelayed(Predicate<NodeName> isRelayed) {
    for (long millis : CUT_MILLIS) {
      later(millis, () -> ifRunning(internals -> resolveCut(internals, isRelayed, millis > 0)));
    }
  }

  private void resolveCut(
      HazelcastInternals internals, Predicate<NodeName> isRelayed, boolean hasWaited) {
    var members = internals.members();
    var silent =
        members.stream()
            .filter(node -> !node.equals(self.toString()))
            .filter(node -> !internals.hasReceived(node, CutConnections.SILENCE))
            .toList();
    var suspects =
        new CutConnections(self.toString(), members, silent)
            .toSuspect(node -> isRelayed.test(Views.nameOf(node)), hasWaited);
    if (!suspects.isEmpty()) {
      LOG.info(
          "name store: {} has no direct connection to {}, dropping {}", self, silent, suspects);
      internals.suspect(suspects);
    }
  }

  public void later(long millis, Runnable action) {
    try {
      var _ = thread.schedule(action, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The arbiter is closed.
    }
  }

  /** Repeats the action while Hazelcast promotes backups and may wait for dead members. */
  private void repeat(Runnable action) {
    for (long millis = 0; millis <= FAILOVER_MILLIS; millis += FAILOVER_POLL_MILLIS) {
      later(millis, action);
    }
  }

  private void ifRunning(Consumer<HazelcastInternals> action) {
    var current = instance.get();
    if (current != null && current.getLifecycleService().isRunning()) {
      withMember(action);
    }
  }

  /** Also runs while the member leaves, because it may be the master. */
  private void withMember(Consumer<HazelcastInternals> action) {
    var current = instance.get();
    if (current == null) {
      return;
    }
    try {
      action.accept(new HazelcastInternals(current));
    } catch (HazelcastInstanceNotActiveException e) {
      // The member has stopped.
    } catch (RuntimeException e) {
      LOG.warn("name store: could not report a failure to Hazelcast", e);
    }
  }

  /** The others discard this member's packets, so no reply will come. */
  public void abandonOperations() {
    maps.forEach(map -> map.failAll("this node is set aside"));
  }

  private void failStalled(IntPredicate partitions) {
    maps.forEach(map -> map.failStalled(partitions));
  }

  /** Hazelcast silently drops a backup that arrives while its partition migrates. */
  public void migrated(int partition) {
    MIGRATED_MILLIS.forEach(millis -> later(millis, () -> failStalled(one -> one == partition)));
  }

  /**
   * Has the owners check their entries, once for all partitions of a failed member. If the
   * synchronous backup has survived, this is only a precaution, and it waits for the failover.
   */
  public void partitionLost(PartitionLostEvent event) {
    boolean isUrgent = event.getLostBackupCount() > 0;
    Set<Integer> partitions = isUrgent ? lost : promoted;
    partitions.add(event.getPartitionId());
    later(isUrgent ? FAILOVER_POLL_MILLIS : PRECAUTION_MILLIS, () -> repair(partitions, isUrgent));
  }

  private void repair(Set<Integer> partitions, boolean isUrgent) {
    var due = Set.copyOf(partitions);
    partitions.removeAll(due);
    if (!due.isEmpty()) {
      maps.forEach(map -> map.partitionsLost(due, isUrgent));
    }
  }

  public void membersChanged() {
    changedNanos = ticker.nowNanos();
  }

  /**
   * The master may migrate a partition to a new member before that member has started or the source
   * knows it. It then pauses for three seconds, while the partition may take no writes. Later
   * failures keep the pause, because their cause is likely to last.
   */
  public void migrationFailed() {
    if (ticker.nowNanos() - changedNanos < STARTUP.toNanos()) {
      RESUME_MILLIS.forEach(
          millis -> later(millis, () -> withMember(HazelcastInternals::resumeMigration)));
    }
  }

  /** The other member may have removed this one. A heartbeat makes it say so. */
  public void connectionChanged(Address member) {
    for (long millis : HEARTBEAT_MILLIS) {
      later(millis, () -> ifRunning(internals -> heartbeatIfUp(internals, member)));
    }
  }

  private void heartbeatIfUp(HazelcastInternals internals, Address member) {
    var up = Views.compare(self, membership.members(), internals.members()).expected();
    internals
        .nodeAt(member)
        .filter(up::contains)
        .ifPresent(node -> internals.heartbeat(node::equals));
  }

  public void connectionLost(Address member) {
    later(0, () -> withMember(internals -> internals.abandonClaim(member)));
    connectionChanged(member);
    maps.forEach(PartitionBatches::connectionLost);
    repeat(() -> failStalled(_ -> true));
  }

  /**
   * Repeats the join request of a member that begins to merge. A master ignores a request to join
   * while another member joins, and Hazelcast repeats the request only after a second.
   *
   * @param others the members that it may join
   */
  public void merging(Supplier<List<InetSocketAddress>> others) {
    askToJoin(others, JOIN_ASKS_MAX);
  }

  private void askToJoin(Supplier<List<InetSocketAddress>> others, int left) {
    if (left > 0) {
      later(
          JOIN_ASK_MILLIS,
          () ->
              ifRunning(
                  internals -> {
                    if (internals.askToJoin(others.get())) {
                      askToJoin(others, left - 1);
                    }
                  }));
    }
  }
}
