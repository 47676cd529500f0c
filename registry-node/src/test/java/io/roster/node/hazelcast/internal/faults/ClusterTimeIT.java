package io.roster.node.hazelcast.internal.faults;

import static org.awaitility.Awaitility.await;

import io.roster.node.hazelcast.HazelcastMembers;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusterTimeIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long HOUR = Duration.ofHours(1).toMillis();

  /** A test cannot move Hazelcast's clock, so it moves the cluster time as a step would. */
  @Test
  void an_idle_member_takes_steps_out_of_its_cluster_time() throws IOException {
    try (var cluster = new InMemoryCluster();
        var arbiter = HazelcastNameStoreIT.arbiter(cluster.start("a", 1), Protection.SECRET_ONLY)) {
      await().atMost(TIMEOUT).until(arbiter::isReady);
      var member = new HazelcastInternals(HazelcastMembers.memberOf("a#1"));
      var clock = member.node().getClusterService().getClusterClock();
      var offset = new AtomicLong();
      new ClusterTime(() -> System.currentTimeMillis() + offset.get()).steady(member);

      for (long step : new long[] {HOUR, -HOUR}) {
        clock.setMasterTime(clock.getClusterTime() + step);
        offset.addAndGet(step);

        await()
            .atMost(TIMEOUT)
            .until(() -> Math.abs(clock.getClusterTime() - System.currentTimeMillis()) < HOUR / 2);
      }
    }
  }
}
