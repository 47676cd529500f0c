package io.roster.node.cluster.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.time.Timers;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.wire.ClusterFeature;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Chooses the oldest protocol that a linked node may have. Thread-safe.
 *
 * <p>A release without the voters' log would grant its names again. Such a node gets no link, so
 * {@link Admission} stops it at its start. That cannot stop one that already runs, and its workers
 * need the links, so old nodes are accepted while it is up. An old node counts as running if it was
 * up before this node moved to the log, or stays up for {@link #START_MAX}.
 *
 * <p>Once the log has recorded a version, older nodes could not read it, and never get a link.
 *
 * <p>A node without voters also needs this, because it can adopt the voters of another node.
 */
public final class OldNodeRefusal {
  private static final Duration START_MAX = Duration.ofSeconds(30);

  private final Timers timers;
  private final IntConsumer onOldest;
  private final Set<NodeId> up = new HashSet<>();
  private final Map<NodeName, NodeId> running = new HashMap<>();
  private int oldest = ClusterFeature.OLDEST;

  /** Zero until this node has moved to the log. */
  private int logVersion;

  public OldNodeRefusal(Timers timers, IntConsumer onOldest) {
    this.timers = timers;
    this.onOldest = onOldest;
  }

  private static boolean lacksLog(Member member) {
    return !ClusterFeature.VOTERS_LOG.isIn(member.metadata().protocols().newest());
  }

  /** Refuses older protocols for good. */
  public synchronized void require(int protocol) {
    oldest = protocol;
    review();
  }

  public synchronized void followLog(int version) {
    logVersion = version;
    review();
  }

  public synchronized void on(MemberEvent event) {
    NodeId node = event.member().id();
    if (event instanceof MemberEvent.Down && up.remove(node)) {
      review();
    } else if (event instanceof MemberEvent.Up && lacksLog(event.member())) {
      up.add(node);
      var _ = timers.after(logVersion > 0 ? START_MAX : Duration.ZERO, () -> keepsRunning(node));
      review();
    }
  }

  private synchronized void keepsRunning(NodeId node) {
    if (up.contains(node)) {
      running.put(node.name(), node);
      review();
    }
  }

  private void review() {
    boolean refuses =
        ClusterFeature.LOG_VERSION.isIn(logVersion)
            || running.values().stream().noneMatch(up::contains);
    onOldest.accept(refuses ? Math.max(logVersion, oldest) : oldest);
  }
}
