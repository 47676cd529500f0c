package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hazelcast.core.HazelcastInstance;
import io.roster.core.time.Ticker;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.LogLines;
import io.roster.node.common.internal.FreeAddress;
import io.roster.node.hazelcast.internal.GossipDiscovery;
import io.roster.node.hazelcast.internal.names.HazelcastNameStoreIT;
import io.roster.node.hazelcast.port.MemberPort;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.claim.SampleClaims;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real Hazelcast members beside those of other releases, with fake gossip. */
@Timeout(180)
@Tag("slow")
class OldMembersIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String REMEDY = ClusterFeature.REMEDY;

  private final InMemoryCluster cluster = new InMemoryCluster();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private HazelcastArbiter arbiter() throws IOException {
    return HazelcastNameStoreIT.arbiter(cluster.start("a", 1), Protection.SECRET_ONLY);
  }

  /** Starts a member that admits any other. It states no version if that is empty. */
  private static HazelcastInstance member(String version, List<InetSocketAddress> others)
      throws IOException {
    var options = HazelcastNameStoreIT.options(Protection.SECRET_ONLY);
    var id = SampleClaims.node("b");
    var config =
        HazelcastConfigs.config(
            options, id, FreeAddress.of(options.bind()), new GossipDiscovery(() -> others));
    var attributes = config.getMemberAttributeConfig().getAttributes();
    attributes.compute("roster.version", (_, _) -> version.isEmpty() ? null : version);
    return new MemberPort(id.name(), options.security(), Ticker.SYSTEM, _ -> Optional.empty())
        .start(config);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "8"})
  void a_member_of_an_older_release_is_refused_with_the_remedy(String version) throws IOException {
    try (var log = new LogLines(MemberPort.class);
        var arbiter = arbiter()) {
      await().atMost(TIMEOUT).until(arbiter::isReady);

      assertThatThrownBy(() -> member(version, List.of(arbiter.address())).shutdown())
          .isInstanceOf(IllegalStateException.class);

      assertThat(log.all()).anyMatch(line -> line.contains(REMEDY));
      assertThat(arbiter.members()).containsExactly("a#1");
    }
  }

  @Test
  void a_member_of_the_last_release_joins_and_shares_the_marker_of_the_conversion()
      throws IOException {
    try (var arbiter = arbiter()) {
      await().atMost(TIMEOUT).until(arbiter::conversionMarker, Optional.of("FRESH")::equals);
      var last = member(String.valueOf(ClusterFeature.OLDEST), List.of(arbiter.address()));
      try {
        assertThat(last.getMap("roster.upgrade").put("shards", "WAITING")).isEqualTo("FRESH");

        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(arbiter::conversionMarker, Optional.of("WAITING")::equals);
      } finally {
        last.getLifecycleService().terminate();
      }
    }
  }

  /** Gossip shows only a current node, as if that shared a cluster with the old one. */
  @Test
  void a_member_leaves_a_cluster_in_which_it_finds_an_older_release() throws IOException {
    var old = member("8", List.of());
    var address = old.getCluster().getLocalMember().getSocketAddress();
    cluster
        .start("b", 1)
        .membership()
        .updateMetadata(it -> it.withArbiter(address).withArbiterReady(true));
    try (var log = new LogLines(HazelcastArbiter.class);
        var arbiter = arbiter()) {
      await().atMost(TIMEOUT).until(() -> log.all().stream().anyMatch(it -> it.contains(REMEDY)));

      assertThat(arbiter.isReady()).isFalse();
    } finally {
      old.getLifecycleService().terminate();
    }
  }
}
