package io.roster.node.hazelcast;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.OutOfMemoryErrorDispatcher;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.impl.MigrationManagerImpl;
import com.hazelcast.internal.util.scheduler.CoalescingDelayedTrigger;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.operationservice.impl.OperationServiceImpl;
import io.roster.node.hazelcast.internal.MemberAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/** Access to the Hazelcast members of this JVM. */
public final class HazelcastMembers {

  private HazelcastMembers() {}

  /** The members that have joined. Only Hazelcast's handler of a full heap has a list of them. */
  public static List<HazelcastInstance> all() {
    try {
      var list = OutOfMemoryErrorDispatcher.class.getDeclaredMethod("current");
      var proxy = HazelcastInstanceProxy.class.getDeclaredConstructor(HazelcastInstanceImpl.class);
      list.setAccessible(true);
      proxy.setAccessible(true);
      var members = new ArrayList<HazelcastInstance>();
      for (var member : (HazelcastInstance[]) list.invoke(null)) {
        members.add(proxy.newInstance(member));
      }
      return members;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot list the members", e);
    }
  }

  /** Backups of the entry's partition are not written until {@code released}. */
  public static void blockBackups(String key, CountDownLatch released) {
    blockBackups(all(), key, released);
  }

  /** Like the other, but only on these members. */
  public static void blockBackups(
      Collection<HazelcastInstance> members, String key, CountDownLatch released) {
    for (var instance : members) {
      var partition = instance.getPartitionService().getPartition(key);
      // A member has no owners until the master's table of partitions has reached it.
      var owner =
          await().atMost(Duration.ofMinutes(1)).until(partition::getOwner, Objects::nonNull);
      if (!requireNonNull(owner).localMember()) {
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

  /** The master starts no migration until it stops. It still promotes backups. */
  public static void holdMigrations(String master) {
    var interceptor =
        new MigrationInterceptor() {
          @Override
          public void onMigrationStart(MigrationParticipant by, MigrationInfo migration) {
            try {
              new CountDownLatch(1).await();
            } catch (InterruptedException _) {
              Thread.currentThread().interrupt();
            }
          }
        };
    partitions(memberOf(master)).setMigrationInterceptor(interceptor);
  }

  /** Makes the next migration fail at its source. Completes when the master starts it again. */
  static CompletableFuture<MigrationInfo> failNextMigration() {
    var isPending = new AtomicBoolean(true);
    var retry = new CompletableFuture<MigrationInfo>();
    var interceptor =
        new MigrationInterceptor() {
          private volatile int failedPartition = -1;

          @Override
          public void onMigrationStart(MigrationParticipant by, MigrationInfo migration) {
            if (by == MigrationParticipant.SOURCE && isPending.getAndSet(false)) {
              failedPartition = migration.getPartitionId();
              throw new IllegalStateException("the new member has not completed its startup");
            }
            if (by == MigrationParticipant.MASTER
                && migration.getPartitionId() == failedPartition) {
              retry.complete(migration);
            }
          }
        };
    for (var instance : all()) {
      partitions(instance).setMigrationInterceptor(interceptor);
    }
    return retry;
  }

  /** Hazelcast does not end its pause after a failed migration until {@code released} is done. */
  static void prolongMigrationPauses(CompletableFuture<?> released)
      throws ReflectiveOperationException {
    var trigger = MigrationManagerImpl.class.getDeclaredField("delayedResumeMigrationTrigger");
    var action = CoalescingDelayedTrigger.class.getDeclaredField("runnable");
    trigger.setAccessible(true);
    action.setAccessible(true);
    for (var instance : all()) {
      var partitions = partitions(instance);
      Runnable resume =
          () -> {
            var _ = released.whenComplete((_, _) -> partitions.resumeMigration());
          };
      action.set(trigger.get(partitions.getMigrationManager()), resume);
    }
  }

  private static InternalPartitionServiceImpl partitions(HazelcastInstance instance) {
    return (InternalPartitionServiceImpl)
        ((HazelcastInstanceProxy) instance).getOriginal().node.getPartitionService();
  }

  /** Freezes the node's cluster, once its migrations have ended. */
  public static void freeze(String node) {
    var cluster = memberOf(node).getCluster();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(IllegalStateException.class)
        .untilAsserted(() -> cluster.changeClusterState(ClusterState.FROZEN));
  }

  public static HazelcastInstance memberOf(String node) {
    return all().stream()
        .filter(
            instance ->
                node.equals(
                    instance.getCluster().getLocalMember().getAttribute(MemberAttributes.NODE)))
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
