package io.roster.node.hazelcast;

import static java.util.Objects.requireNonNull;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.operationservice.impl.OperationServiceImpl;
import java.util.concurrent.CountDownLatch;

/** Access to the Hazelcast members of this JVM. */
final class HazelcastMembers {

  private HazelcastMembers() {}

  /** Backups of the entry's partition are not written until {@code released}. */
  static void blockBackups(String key, CountDownLatch released) {
    for (var instance : Hazelcast.getAllHazelcastInstances()) {
      var partition = instance.getPartitionService().getPartition(key);
      if (!requireNonNull(partition.getOwner()).localMember()) {
        operations(instance)
            .execute(
                new PartitionSpecificRunnable() {
                  @Override
                  public int getPartitionId() {
                    return partition.getPartitionId();
                  }

                  @Override
                  public void run() {
                    awaitUninterruptibly(released);
                  }
                });
      }
    }
  }

  static HazelcastInstance memberOf(String node) {
    return Hazelcast.getAllHazelcastInstances().stream()
        .filter(
            instance ->
                node.equals(
                    instance
                        .getCluster()
                        .getLocalMember()
                        .getAttribute(HazelcastConfigs.NODE_ATTRIBUTE)))
        .findFirst()
        .orElseThrow();
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static OperationServiceImpl operations(HazelcastInstance instance) {
    return ((HazelcastInstanceProxy) instance)
        .getOriginal()
        .node
        .getNodeEngine()
        .getOperationService();
  }
}
