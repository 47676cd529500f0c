package io.roster.node.hazelcast.internal.workers;

import com.hazelcast.internal.partition.MigrationAwareService;
import com.hazelcast.internal.partition.MigrationEndpoint;
import com.hazelcast.internal.partition.PartitionMigrationEvent;
import com.hazelcast.internal.partition.PartitionReplicationEvent;
import com.hazelcast.internal.services.ManagedService;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.operationservice.Operation;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.PartitionCopy;
import java.security.SecureRandom;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The copies of partitions that one node holds. Hazelcast places them, moves them, and replaces a
 * backup that has missed a write. They outlast a member that merges or restarts. Thread-safe.
 */
final class CopyService implements ManagedService, MigrationAwareService {

  static final String NAME = "roster:copies";

  /** A copy from before a merge or a restart. */
  record Saved(int partition, PartitionCopy copy) {}

  /** Until the new cluster has joined them. */
  final Set<Saved> saved = ConcurrentHashMap.newKeySet();

  private final SecureRandom random = new SecureRandom();
  private final AtomicReferenceArray<PartitionCopy> copies =
      new AtomicReferenceArray<>(MemoryPartitions.COUNT);
  private final AtomicLong version = new AtomicLong();

  CopyService() {
    IntStream.range(0, MemoryPartitions.COUNT).forEach(this::clear);
  }

  PartitionCopy copy(int partition) {
    return copies.get(partition);
  }

  /** Returns the copy that was there. */
  PartitionCopy clear(int partition) {
    return copies.getAndSet(partition, new PartitionCopy(() -> random.nextLong() | 1));
  }

  /** Grows when the copies are saved. */
  long version() {
    return version.get();
  }

  long bytes() {
    long bytes = saved.isEmpty() ? 0 : saved.stream().mapToLong(it -> it.copy.bytes()).sum();
    for (int i = 0; i < MemoryPartitions.COUNT; i++) {
      bytes += copies.get(i).bytes();
    }
    return bytes;
  }

  @Override
  public void init(NodeEngine engine, Properties properties) {}

  /** The member is about to join another cluster. Backups are saved too, in case others fail. */
  @Override
  public void reset() {
    for (int i = 0; i < MemoryPartitions.COUNT; i++) {
      if (!copy(i).isBlank()) {
        saved.add(new Saved(i, copy(i)));
      }
      var _ = clear(i);
    }
    version.incrementAndGet();
  }

  @Override
  public void shutdown(boolean terminate) {
    reset();
  }

  @Override
  public @Nullable Operation prepareReplicationOperation(PartitionReplicationEvent event) {
    PartitionCopy copy = copy(event.getPartitionId());
    return event.getReplicaIndex() >= MemoryPartitions.COPIES || copy.isBlank()
        ? null
        : new CopyOperations.Whole(copy.snapshot());
  }

  @Override
  public void beforeMigration(PartitionMigrationEvent event) {}

  @Override
  public void commitMigration(PartitionMigrationEvent event) {
    if (event.getMigrationEndpoint() == MigrationEndpoint.SOURCE) {
      keepAs(event.getPartitionId(), event.getNewReplicaIndex());
    }
  }

  @Override
  public void rollbackMigration(PartitionMigrationEvent event) {
    if (event.getMigrationEndpoint() == MigrationEndpoint.DESTINATION) {
      keepAs(event.getPartitionId(), event.getCurrentReplicaIndex());
    }
  }

  private void keepAs(int partition, int replica) {
    if (replica < 0 || replica >= MemoryPartitions.COPIES) {
      var _ = clear(partition);
    }
  }
}
