package io.roster.node.hazelcast.internal.workers;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A member's partition table, through Hazelcast's internal API. Works while it shuts down. */
public record ReplicaTable(Node node) {

  /** The members of all replicas of all partitions. A failed migration changes none. */
  List<Optional<Address>> replicas() {
    return Stream.of(node.getPartitionService().getInternalPartitions())
        .flatMap(partition -> replicas(partition, IPartition.MAX_BACKUP_COUNT + 1))
        .toList();
  }

  /** The number of partitions of which this member has a copy. Further replicas hold no data. */
  int held() {
    var self = Optional.of(node.getThisAddress());
    return (int)
        Stream.of(node.getPartitionService().getInternalPartitions())
            .filter(
                partition -> replicas(partition, MemoryPartitions.COPIES).anyMatch(self::equals))
            .count();
  }

  /** The copies of the partition that has the fewest. Empty until partitions are assigned. */
  public Optional<Integer> fewestCopies() {
    var service = node.getPartitionService();
    if (!service.isPartitionAssignmentDone()) {
      return Optional.empty();
    }
    return Stream.of(service.getInternalPartitions())
        .map(
            partition ->
                (int)
                    replicas(partition, MemoryPartitions.COPIES)
                        .flatMap(Optional::stream)
                        .filter(holder -> node.getClusterService().getMember(holder) != null)
                        .count())
        .min(Integer::compare);
  }

  private static Stream<Optional<Address>> replicas(IPartition partition, int count) {
    return IntStream.range(0, count)
        .mapToObj(index -> Optional.ofNullable(partition.getReplicaAddress(index)));
  }

  /** Lets a graceful shutdown continue as if the master had confirmed the hand-over. */
  void abandonHandOver() {
    // Otherwise the shutdown has not reached that wait, or has passed it.
    if (!node.isRunning() && node.getClusterService().isJoined()) {
      ((InternalPartitionServiceImpl) node.getPartitionService()).onShutdownResponse();
    }
  }
}
