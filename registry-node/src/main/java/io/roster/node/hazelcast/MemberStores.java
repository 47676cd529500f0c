package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.PartitionBatches;
import io.roster.node.hazelcast.internal.names.HazelcastNameStore;
import io.roster.node.hazelcast.internal.workers.HazelcastPartitions;
import io.roster.node.hazelcast.internal.workers.HazelcastRecordStore;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The stores in Hazelcast. They outlive the restarts of the member. Thread-safe. */
final class MemberStores {

  final HazelcastNameStore names;
  final HazelcastRecordStore records;
  final HazelcastPartitions partitions;
  final List<PartitionBatches<?, ?>> maps;

  /** The suppliers say why a store is unavailable, or return null. */
  MemberStores(
      Membership membership,
      Supplier<@Nullable String> ofNames,
      Supplier<@Nullable String> ofRecords) {
    names = new HazelcastNameStore(HazelcastConfigs.NAMES_MAP, ofNames);
    records = new HazelcastRecordStore(HazelcastConfigs.RECORDS_MAP, ofRecords);
    partitions = new HazelcastPartitions(membership, ofRecords, records.migrations());
    maps = List.of(names.map(), records.map(), partitions.batches);
  }

  void use(@Nullable HazelcastInstance next) {
    names.use(next);
    records.use(next);
    partitions.use(next);
  }

  void repaired() {
    names.map().repaired();
    records.repaired();
    partitions.tick();
  }

  void tick() {
    maps.forEach(PartitionBatches::refuseOverdue);
    records.tick();
    partitions.tick();
  }

  void close() {
    names.close();
    records.close();
    partitions.close();
  }
}
