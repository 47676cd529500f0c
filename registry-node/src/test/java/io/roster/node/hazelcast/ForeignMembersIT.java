package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.MemberAttributes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignMembersIT {

  @Test
  @Timeout(60)
  void a_member_without_a_node_is_reported_by_its_address() {
    var node = config();
    node.getMemberAttributeConfig().setAttribute(MemberAttributes.NODE, "a#7");
    var ours = Hazelcast.newHazelcastInstance(node);
    var plain = Hazelcast.newHazelcastInstance(config());
    try {
      var internals = new HazelcastInternals(ours);
      var address = plain.getCluster().getLocalMember().getAddress();

      await().until(() -> ours.getCluster().getMembers().size() == 2);

      assertThat(internals.members()).containsExactly("a#7");
      assertThat(internals.foreignMembers()).containsExactly("127.0.0.1:" + address.getPort());
    } finally {
      plain.getLifecycleService().terminate();
      ours.getLifecycleService().terminate();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "c", "#1", "c#", "c#x", "c#0", "c#01", "c#9999999999999999999", "c d#1"})
  void an_attribute_that_is_no_id_belongs_to_no_node(String attribute) {
    assertThat(HazelcastInternals.isNode("c#1")).isTrue();
    assertThat(HazelcastInternals.isNode(attribute)).isFalse();
  }

  private static Config config() {
    var config = new Config().setClusterName("foreign-" + ProcessHandle.current().pid());
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.logging.type", "slf4j");
    config.setProperty("hazelcast.wait.seconds.before.join", "0");
    config.getJetConfig().setEnabled(false);
    var network = config.getNetworkConfig();
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1");
    return config;
  }
}
