package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.NamesCluster;
import io.roster.node.names.NamesOptions;
import io.roster.node.names.internal.NameStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Hazelcast stays split after gossip has healed, so a member must restart. */
@Timeout(180)
@Tag("slow")
class HazelcastRepairIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration REBUILD_AFTER = Duration.ofSeconds(6);

  private final List<HazelcastArbiter> arbiters = new ArrayList<>();
  private final NamesCluster cluster =
      new NamesCluster(
          NamesOptions.DEFAULT.withRegisterTimeout(Duration.ofSeconds(20)), this::store);

  private NameStore store(InMemoryCluster.Node node) {
    try {
      var arbiter = HazelcastNameStoreIT.arbiter(node, Protection.CERTIFICATES, REBUILD_AFTER);
      arbiters.add(arbiter);
      return arbiter.store();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeEach
  void start() {
    for (var name : List.of("a", "b", "c")) {
      cluster.start(name);
    }
    awaitMembers(3);
  }

  @AfterEach
  void stop() {
    cluster.close();
    arbiters.forEach(HazelcastArbiter::close);
  }

  private void awaitMembers(int count) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(arbiters).allMatch(arbiter -> arbiter.members().size() == count));
  }

  @Test
  void the_smaller_side_restarts_only_its_member() {
    var a = cluster.nodes().get(0);
    var c = cluster.nodes().get(2);
    var name = new ProcessName("orders");
    var owner = c.spawn();
    assertThat(c.names().register(name, owner)).isInstanceOf(Registration.Registered.class);
    cluster.split(c);
    await().atMost(TIMEOUT).until(() -> arbiters.get(2).members().equals(List.of("c#1")));
    await().atMost(TIMEOUT).until(() -> arbiters.get(0).members().size() == 2);
    var stuck = HazelcastMembers.memberOf("c#1");
    HazelcastMembers.freeze("c#1"); // a frozen member does not merge

    cluster.heal();
    await().atMost(TIMEOUT).until(() -> !arbiters.get(2).disagreement().isZero());

    awaitMembers(3);
    assertThat(stuck.getLifecycleService().isRunning()).isFalse();
    assertThat(arbiters).extracting(HazelcastArbiter::rebuilds).containsExactly(0L, 0L, 1L);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(arbiters).allMatch(arbiter -> arbiter.disagreement().isZero()));
    assertThat(c.system().isAlive(owner)).isTrue();
    assertThat(c.node().transport().peers()).hasSize(2);
    // The name is still taken after the restart.
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(a.names().register(name, a.spawn()))
                    .isEqualTo(new Registration.AlreadyRegistered(name, owner)));
  }
}
