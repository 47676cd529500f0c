package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.config.NodeOptions;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterVersionTest {

  @Test
  void a_new_log_has_the_newest_version_on_all_nodes_and_after_a_full_restart() {
    try (var cluster = TestCluster.start(TestCluster.optionsOf(3, true))) {
      var _ = cluster.addNode(withVoters("d"));
      assertNewestVersion(cluster);

      cluster.restartAll(() -> {});
      assertNewestVersion(cluster);
    }
  }

  /** The restarts may have been an upgrade too, and the last node has met no older one. */
  @Test
  void the_log_keeps_the_rollback_open_after_the_quorum_was_turned_on() {
    try (var cluster = TestCluster.start(3)) {
      for (String name : List.of("a", "b", "c")) {
        cluster.leave(name);
        var _ = cluster.addNode(withVoters(name));
      }
      cluster.advance(Duration.ofSeconds(10));

      assertVersion(cluster, RegistryFormat.FIRST_VERSION);
    }
  }

  /** The two empty voters meet first, and so see what looks like a first start. */
  @Test
  void a_log_that_is_founded_again_keeps_the_version_of_its_copy() {
    try (var cluster = TestCluster.start(List.of(withVoters("a"), withVoters("b")))) {
      cluster.restartAll(() -> {});
      var _ = cluster.addNode(withVoters("c"));
      cluster.advance(Duration.ofSeconds(10));
      assertVersion(cluster, RegistryFormat.FIRST_VERSION);

      cluster.restartAll(() -> cluster.disks.keySet().retainAll(List.of(new NodeName("c"))));
      cluster.advance(Duration.ofSeconds(30));

      assertVersion(cluster, RegistryFormat.FIRST_VERSION);
    }
  }

  private static NodeOptions withVoters(String name) {
    return NodeOptions.loopback(name).withQuorum("a", "b", "c");
  }

  private static void assertNewestVersion(TestCluster cluster) {
    assertVersion(cluster, ClusterFeature.NEWEST);
  }

  private static void assertVersion(TestCluster cluster, int version) {
    assertThat(cluster.nodes())
        .extracting(it -> Handover.of(it.system()).logVersion().orElseThrow().current())
        .containsOnly(version);
  }
}
