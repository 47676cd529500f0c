package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import io.roster.core.time.Ticker;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.PartitionBatches;
import io.roster.node.hazelcast.internal.names.HazelcastNameStore;
import io.roster.node.hazelcast.internal.workers.HazelcastPartitions;
import io.roster.node.hazelcast.internal.workers.Migrations;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The stores in Hazelcast. They outlive the restarts of the member. Thread-safe. */
final class MemberStores {

  final HazelcastNameStore names;
  final HazelcastPartitions partitions;
  final Migrations migrations = new Migrations(Ticker.SYSTEM);
  final List<PartitionBatches<?, ?>> maps;

  /** The suppliers say why a store is unavailable, or return null. */
  MemberStores(
      Membership membership,
      Supplier<@Nullable String> ofNames,
      Supplier<@Nullable String> ofWorkers) {
    names = new HazelcastNameStore(HazelcastConfigs.NAMES_MAP, ofNames);
    partitions = new HazelcastPartitions(membership, ofWorkers, migrations);
    maps = List.of(names.map(), partitions.batches);
  }

  void use(@Nullable HazelcastInstance next) {
    names.use(next);
    migrations.use(next);
    partitions.use(next);
  }

  void repaired() {
    names.repaired();
    partitions.tick();
  }

  void tick() {
    maps.forEach(PartitionBatches::refuseOverdue);
    partitions.tick();
  }

  void close() {
    names.close();
    migrations.use(null);
    partitions.close();
  }
}
