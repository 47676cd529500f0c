package io.roster.node.hazelcast.internal.workers;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.IPartition;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.hazelcast.internal.MemberAttributes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A member's partition table, through Hazelcast's internal API. Works while it shuts down. */
public record ReplicaTable(Node node) {

  /** The members of all replicas of all partitions. A failed migration changes none. */
  List<Optional<Address>> replicas() {
    return replicasByPartition(IPartition.MAX_BACKUP_COUNT + 1).flatMap(List::stream).toList();
  }

  /** The number of partitions of which this member has a copy. Further replicas hold no data. */
  int held() {
    var self = Optional.of(node.getThisAddress());
    return (int)
        replicasByPartition(MemoryPartitions.COPIES).filter(it -> it.contains(self)).count();
  }

  /** The copies of the partition that has the fewest. Empty until partitions are assigned. */
  public Optional<Integer> fewestCopies() {
    if (!node.getPartitionService().isPartitionAssignmentDone()) {
      return Optional.empty();
    }
    Predicate<Address> isMember = holder -> node.getClusterService().getMember(holder) != null;
    return replicasByPartition(MemoryPartitions.COPIES)
        .map(it -> (int) it.stream().flatMap(Optional::stream).filter(isMember).count())
        .min(Integer::compare);
  }

  /** For each partition, the node ids of the members with a copy. */
  public List<Set<String>> holders() {
    return replicasByPartition(MemoryPartitions.COPIES)
        .map(
            it ->
                it.stream()
                    .flatMap(at -> at.flatMap(this::nodeAt).stream())
                    .collect(Collectors.toSet()))
        .toList();
  }

  private Optional<String> nodeAt(Address address) {
    return Optional.ofNullable(node.getClusterService().getMember(address))
        .map(member -> member.getAttribute(MemberAttributes.NODE));
  }

  private Stream<List<Optional<Address>>> replicasByPartition(int count) {
    return Stream.of(node.getPartitionService().getInternalPartitions())
        .map(
            partition ->
                IntStream.range(0, count)
                    .mapToObj(index -> Optional.ofNullable(partition.getReplicaAddress(index)))
                    .toList());
  }

  /** Lets a graceful shutdown continue as if the master had confirmed the hand-over. */
  void abandonHandOver() {
    // Otherwise the shutdown has not reached that wait, or has passed it.
    if (!node.isRunning() && node.getClusterService().isJoined()) {
      ((InternalPartitionServiceImpl) node.getPartitionService()).onShutdownResponse();
    }
  }
}
