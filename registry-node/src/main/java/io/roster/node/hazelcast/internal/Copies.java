package io.roster.node.hazelcast.internal;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Notices when all partitions have their copies for the first time after a member has joined. A
 * member that merges or restarts has dropped its copies and has a new UUID, so it starts over.
 */
public final class Copies {

  private static final Duration POLL = Duration.ofMillis(50);

  private final NodeName self;
  private volatile @Nullable UUID completeFor;

  /** Confined to the arbiter thread. */
  private @Nullable Thread watcher;

  public Copies(NodeName self) {
    this.self = self;
  }

  /** Thread-safe, and does not block. */
  public boolean wereComplete(HazelcastInstance member) {
    try {
      return uuid(member).equals(completeFor);
    } catch (HazelcastInstanceNotActiveException e) {
      return false;
    }
  }

  /** Asks the members on a thread of its own until they agree, unless that has begun or is done. */
  public void watch(HazelcastInstance member) {
    if (!wereComplete(member) && (watcher == null || !watcher.isAlive())) {
      UUID joined = uuid(member);
      watcher =
          Thread.ofPlatform()
              .daemon()
              .name("arbiter-copies@" + self)
              .start(() -> await(member, joined));
    }
  }

  private void await(HazelcastInstance member, UUID joined) {
    try {
      while (member.getLifecycleService().isRunning() && uuid(member).equals(joined)) {
        if (member.getPartitionService().isClusterSafe()) {
          completeFor = joined;
          return;
        }
        LockSupport.parkNanos(POLL.toNanos());
      }
    } catch (HazelcastInstanceNotActiveException e) {
      // The next member gets its own watcher.
    }
  }

  private static UUID uuid(HazelcastInstance member) {
    return member.getCluster().getLocalMember().getUuid();
  }
}
