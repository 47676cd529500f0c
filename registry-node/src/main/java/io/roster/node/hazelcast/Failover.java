package io.roster.node.hazelcast;

import com.google.common.collect.Sets;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Ticker;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports failures that gossip detects to Hazelcast, to shorten its timeouts. Confined to the
 * arbiter thread, except for {@link #later}, {@link #migrated}, {@link #migrationFailed}, {@link
 * #membersChanged}, {@link #connectionLost} and {@link #merging}.
 */
final class Failover {

  private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

  /** How long Hazelcast may take to replace a member that has failed. */
  private static final long FAILOVER_MILLIS = 2_000;

  private static final long FAILOVER_POLL_MILLIS = 100;

  /** Gossip resolves a suspicion within this many polls. */
  private static final int SUSPECT_POLLS_MAX = 20;

  private static final long SUSPECT_POLL_MILLIS = 50;

  /** The spread between the times at which nodes declare a node dead. */
  private static final long TAKE_OVER_MILLIS = 300;

  /** When to check a partition after its migration. */
  private static final List<Long> MIGRATED_MILLIS = List.of(300L, 600L);

  /** When to end the pause after a failed migration. The report can precede the pause. */
  private static final List<Long> RESUME_MILLIS = List.of(100L, 300L);

  /** A new member completes its startup within this time. */
  private static final Duration STARTUP = Duration.ofSeconds(5);

  private static final long BACK_MILLIS = 200;

  private static final long JOIN_ASK_MILLIS = 200;
  private static final int JOIN_ASKS_MAX = 25;

  /**
   * After a shorter silence TCP retransmits within a second. Replacing a connection loses the
   * messages on it, which can cost more.
   */
  private static final long SILENT_MILLIS = 700;

  private final Membership membership;
  private final Ticker ticker;
  private final NodeId self;
  private final ScheduledExecutorService thread;
  private final Supplier<@Nullable HazelcastInstance> instance;
  private final List<BatchedMap<?, ?, ?>> maps;

  private final Map<NodeName, Long> silentNanos = new HashMap<>();
  private volatile long changedNanos;

  Failover(
      Membership membership,
      Ticker ticker,
      ScheduledExecutorService thread,
      Supplier<@Nullable HazelcastInstance> instance,
      List<BatchedMap<?, ?, ?>> maps) {
    this.membership = membership;
    this.ticker = ticker;
    this.self = membership.self().id();
    this.thread = thread;
    this.instance = instance;
    this.maps = maps;
    this.changedNanos = ticker.nowNanos();
  }

  void silent(NodeId node) {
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

  void recovered(NodeId node) {
    var since = silentNanos.remove(node.name());
    long silence = since == null ? 0 : ticker.nowNanos() - since;
    if (silence > TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS)) {
      ifRunning(
          internals -> internals.replaceConnections(node.toString(), Duration.ofNanos(silence)));
      // The other node may have declared this one dead, and removes it at about that time.
      later(BACK_MILLIS, () -> ifRunning(HazelcastInternals::heartbeat));
    }
  }

  /**
   * Handles a dead node. If it was the master, the next master keeps only the members that already
   * suspect the old one, and waits seconds for dead members that it does not suspect. So each node
   * reports all dead nodes at once, and the next master's node reports last.
   */
  void nodeFailed() {
    nodeFailed(SUSPECT_POLLS_MAX);
  }

  private void nodeFailed(int pollsLeft) {
    if (pollsLeft > 0 && hasSuspects()) {
      later(SUSPECT_POLL_MILLIS, () -> nodeFailed(pollsLeft - 1));
    } else {
      withMember(
          internals -> {
            var gone = gone(internals);
            boolean isAlone = internals.members().size() - gone.size() <= 1;
            later(takesOver() && !isAlone ? TAKE_OVER_MILLIS : 0, () -> suspect(gone));
          });
    }
  }

  void later(long millis, Runnable action) {
    try {
      var _ = thread.schedule(action, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The arbiter is closed.
    }
  }

  /** Whether gossip has no suspects and this member is not about to become master. */
  boolean mayReport() {
    return !hasSuspects() && !takesOver();
  }

  private boolean takesOver() {
    var current = instance.get();
    return current != null
        && current.getLifecycleService().isRunning()
        && Views.takesOver(self, membership.members(), new HazelcastInternals(current).members());
  }

  private boolean hasSuspects() {
    return membership.members().stream().anyMatch(m -> m.state() == MemberState.SUSPECT);
  }

  private Set<String> gone(HazelcastInternals internals) {
    return Views.compare(self, membership.members(), internals.members()).gone();
  }

  private void suspect(Set<String> gone) {
    withMember(
        internals -> {
          // Include nodes that have returned: they have removed this member, and a new master would
          // wait for them.
          internals.suspect(Sets.union(gone, gone(internals)));
          repeat(
              () -> {
                withMember(HazelcastInternals::resumeMigration);
                failStalled(_ -> true);
              });
        });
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

  private void failStalled(IntPredicate partitions) {
    maps.forEach(map -> map.failStalled(partitions));
  }

  /** Hazelcast silently drops a backup that arrives while its partition migrates. */
  void migrated(int partition) {
    MIGRATED_MILLIS.forEach(millis -> later(millis, () -> failStalled(one -> one == partition)));
  }

  void membersChanged() {
    changedNanos = ticker.nowNanos();
  }

  /**
   * The master may migrate a partition to a new member before that member has started or the source
   * knows it. It then pauses for three seconds, while the partition may take no writes. Later
   * failures keep the pause, because their cause is likely to last.
   */
  void migrationFailed() {
    if (ticker.nowNanos() - changedNanos < STARTUP.toNanos()) {
      RESUME_MILLIS.forEach(
          millis -> later(millis, () -> withMember(HazelcastInternals::resumeMigration)));
    }
  }

  void connectionLost() {
    maps.forEach(BatchedMap::connectionLost);
    repeat(() -> failStalled(_ -> true));
  }

  /**
   * Repeats the join request of a member that begins to merge. A master ignores a request to join
   * while another member joins, and Hazelcast repeats the request only after a second.
   *
   * @param others the members that it may join
   */
  void merging(Supplier<List<InetSocketAddress>> others) {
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
