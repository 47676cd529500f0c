package io.roster.node.hazelcast.internal.names;

import com.google.common.collect.Comparators;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the {@link Tombstones} of a member within a number of bytes, until it is interrupted. It
 * watches the sizes of the replicas, because backups, migrations and merges run none of our code.
 */
final class TombstoneSweep implements Runnable {
  private static final Logger LOG = Loggers.of(TombstoneSweep.class);
  private static final Duration AT_REST = Duration.ofMillis(500);
  private static final Duration UNDER_LOAD = Duration.ofMillis(50);

  /** A tombstone is at least so much shorter than the record that it replaces. */
  private static final int SHRINK_BYTES = 16;

  private final HazelcastInternals member;
  private final String map;

  /** Half of a replica's share. The rest is for what arrives between two trims. */
  private final int keptBytes;

  private final List<Replica> replicas =
      IntStream.range(0, MemoryPartitions.COUNT).mapToObj(Replica::new).toList();

  TombstoneSweep(HazelcastInternals member, String map, int bytesMax) {
    this.member = member;
    this.map = map;
    keptBytes = bytesMax / MemoryPartitions.COUNT / 2;
  }

  @Override
  public void run() {
    try {
      for (Duration pause = AT_REST; ; ) {
        Thread.sleep(pause);
        pause = startTrims() ? UNDER_LOAD : Comparators.min(pause.plus(UNDER_LOAD), AT_REST);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean startTrims() {
    try {
      List<Replica> due = replicas.stream().filter(Replica::isDue).toList();
      for (Replica replica : due) {
        replica.isQueued = true;
        engine().getOperationService().execute(replica);
      }
      return !due.isEmpty();
    } catch (HazelcastInstanceNotActiveException stopping) {
      return false;
    }
  }

  private NodeEngine engine() {
    return member.node().getNodeEngine();
  }

  private final class Replica implements PartitionSpecificRunnable {
    private final int partition;
    volatile boolean isQueued;

    // After the last trim. Published by isQueued.
    private long cost;
    private int size;

    Replica(int partition) {
      this.partition = partition;
    }

    /** Whether it may have gained half of what a trim keeps, as new entries or from held ones. */
    boolean isDue() {
      RecordStore<?> store = store();
      if (isQueued || store == null) {
        return false;
      }
      long growth = store.getOwnedEntryCost() - cost;
      long entries = Math.max(store.size() - size, -growth / SHRINK_BYTES);
      return Math.max(growth, entries * Tombstones.ENTRY_BYTES) > keptBytes / 2;
    }

    @Override
    public void run() {
      try {
        RecordStore<?> store = store();
        // A copy in several steps could pass the floor first, and then miss a tombstone.
        if (store != null
            && !engine().getPartitionService().getPartition(partition, false).isMigrating()) {
          new Tombstones(store).trim(keptBytes);
          cost = store.getOwnedEntryCost();
          size = store.size();
        }
      } catch (IOException | HazelcastInstanceNotActiveException e) {
        LOG.debug("name store: could not drop tombstones", e);
      } finally {
        isQueued = false;
      }
    }

    private @Nullable RecordStore<?> store() {
      MapService maps = engine().getServiceOrNull(MapService.SERVICE_NAME);
      return maps == null
          ? null
          : maps.getMapServiceContext().getExistingRecordStore(partition, map);
    }

    @Override
    public int getPartitionId() {
      return partition;
    }
  }
}
