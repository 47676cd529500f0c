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
 * Tells a Hazelcast member what gossip knows of failed nodes, and so shortens its waits. Confined
 * to the arbiter's thread, except for {@link #later}, {@link #migrated}, {@link #connectionLost}
 * and {@link #merging}.
 */
final class Failover {

  private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

  /** How long Hazelcast may take to replace a member that has failed. */
  private static final long FAILOVER_MILLIS = 2_000;

  private static final long FAILOVER_LOOK_MILLIS = 100;

  /** Gossip decides whether a suspect is dead within this many times this long. */
  private static final int DOUBTS_MAX = 20;

  private static final long DOUBT_MILLIS = 50;

  /** By so much nodes differ in when they take another for dead. */
  private static final long TAKE_OVER_MILLIS = 300;

  /** When to check a partition after its migration. */
  private static final List<Long> MIGRATED_MILLIS = List.of(300L, 600L);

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

  /** When nodes began to be silent. */
  private final Map<NodeName, Long> silentNanos = new HashMap<>();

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
  }

  /** Gossip gets no answer of {@code node}. */
  void silent(NodeId node) {
    long now = ticker.nowNanos();
    silentNanos.put(node.name(), now);
    later(
        SILENT_MILLIS,
        () ->
            ifRunning(
                inside -> {
                  // Gossip may suspect a node that is only busy.
                  if (inside.hasHeard(node.toString(), Duration.ofMillis(SILENT_MILLIS))) {
                    silentNanos.remove(node.name(), now);
                  }
                }));
  }

  /** Gossip gets answers of {@code node} again. */
  void answersAgain(NodeId node) {
    var since = silentNanos.remove(node.name());
    long silence = since == null ? 0 : ticker.nowNanos() - since;
    if (silence > TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS)) {
      ifRunning(inside -> inside.replaceConnections(node.toString(), Duration.ofNanos(silence)));
      // The other node may have taken this one for dead, and acts on that about now.
      later(BACK_MILLIS, () -> ifRunning(HazelcastInside::beat));
    }
  }

  /**
   * Gossip has given up a node. When its master is gone, Hazelcast's next one takes over with those
   * members alone that suspect the old one at that moment, and waits for seconds for any other that
   * is gone and not suspected yet. Those that it leaves out have to merge. So a node tells
   * Hazelcast of all that are gone at once, and the next master's node a little later than the
   * others.
   */
  void someFailed() {
    someFailed(DOUBTS_MAX);
  }

  private void someFailed(int doubtsLeft) {
    if (doubtsLeft > 0 && isAnyoneInDoubt()) {
      later(DOUBT_MILLIS, () -> someFailed(doubtsLeft - 1));
    } else {
      withMember(
          inside -> {
            var gone = gone(inside);
            boolean isAlone = inside.members().size() - gone.size() <= 1;
            later(takesOver() && !isAlone ? TAKE_OVER_MILLIS : 0, () -> suspect(gone));
          });
    }
  }

  /** Runs {@code action} on the arbiter's thread. */
  void later(long millis, Runnable action) {
    try {
      var _ = thread.schedule(action, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // Closed: there is no Hazelcast left to look after.
    }
  }

  /** Whether gossip is sure of all nodes, and this member does not wait to become master. */
  boolean mayTell() {
    return !isAnyoneInDoubt() && !takesOver();
  }

  private boolean takesOver() {
    var present = instance.get();
    return present != null
        && present.getLifecycleService().isRunning()
        && Views.takesOver(self, membership.members(), new HazelcastInside(present).members());
  }

  private boolean isAnyoneInDoubt() {
    return membership.members().stream().anyMatch(m -> m.state() == MemberState.SUSPECT);
  }

  private Set<String> gone(HazelcastInside inside) {
    return Views.compare(self, membership.members(), inside.members()).gone();
  }

  private void suspect(Set<String> gone) {
    withMember(
        inside -> {
          // Also those that are back by now: they have removed this member, and a master that takes
          // over would wait for them.
          inside.suspect(Sets.union(gone, gone(inside)));
          repeat(
              () -> {
                withMember(HazelcastInside::resumeMigration);
                giveUp(_ -> true);
              });
        });
  }

  /** Hazelcast promotes backups within this time, and may wait for members that are gone. */
  private void repeat(Runnable action) {
    for (long millis = 0; millis <= FAILOVER_MILLIS; millis += FAILOVER_LOOK_MILLIS) {
      later(millis, action);
    }
  }

  private void ifRunning(Consumer<HazelcastInside> action) {
    var present = instance.get();
    if (present != null && present.getLifecycleService().isRunning()) {
      withMember(action);
    }
  }

  /** Also while the member leaves: it may be the one that looks after those that fail. */
  private void withMember(Consumer<HazelcastInside> action) {
    var present = instance.get();
    if (present == null) {
      return;
    }
    try {
      action.accept(new HazelcastInside(present));
    } catch (HazelcastInstanceNotActiveException e) {
      // It has ended, and has nobody to look after.
    } catch (RuntimeException e) {
      LOG.warn("name store: Hazelcast did not take note of a failure", e);
    }
  }

  private void giveUp(IntPredicate partitions) {
    maps.forEach(map -> map.giveUp(partitions));
  }

  /**
   * A backup that arrives before or after its member holds the partition is dropped without an
   * answer.
   */
  void migrated(int partition) {
    MIGRATED_MILLIS.forEach(millis -> later(millis, () -> giveUp(one -> one == partition)));
  }

  /** A connection between members has ended, with the messages on it. */
  void connectionLost() {
    maps.forEach(BatchedMap::connectionLost);
    repeat(() -> giveUp(_ -> true));
  }

  /**
   * To be called when the member begins to merge. A master ignores a request to join while another
   * member joins, and Hazelcast repeats the request only after a second.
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
                  inside -> {
                    if (inside.askToJoin(others.get())) {
                      askToJoin(others, left - 1);
                    }
                  }));
    }
  }
}
