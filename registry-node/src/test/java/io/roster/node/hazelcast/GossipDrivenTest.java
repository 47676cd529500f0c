package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.hazelcast.internal.Founding;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.hazelcast.internal.ViewGuard;
import io.roster.node.hazelcast.port.Protection;
import io.roster.node.names.InMemoryCluster;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GossipDrivenTest {

  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  private static final HazelcastVersion VERSION = new HazelcastVersion("5.7");

  private static NodeId id(String name) {
    return new NodeId(new NodeName(name), 1);
  }

  private static Member member(String name, MemberState state, boolean ready) {
    return member(name, state, ready, ClusterFeature.OLDEST);
  }

  private static Member member(String name, MemberState state, boolean ready, int version) {
    return new Member(
        id(name),
        ADDRESS,
        state,
        1,
        NodeMetadata.PLAIN
            .withArbiter(ADDRESS)
            .withArbiterReady(ready)
            .withProtocols(new ProtocolVersions(1, version)));
  }

  @Nested
  class WhoFounds {

    @Test
    void the_first_name_founds_if_nobody_has_joined() {
      var members =
          List.of(member("a", MemberState.ALIVE, false), member("b", MemberState.ALIVE, false));

      assertThat(Founding.decide(id("a"), VERSION, members)).isEqualTo(Founding.FOUND);
      assertThat(Founding.decide(id("b"), VERSION, members)).isEqualTo(Founding.WAIT);
    }

    @Test
    void a_node_waits_while_only_members_of_another_version_run() {
      var members =
          List.of(member("a", MemberState.ALIVE, false), member("b", MemberState.ALIVE, true));

      assertThat(Founding.decide(id("a"), new HazelcastVersion("5.8"), members))
          .isEqualTo(Founding.OTHER_VERSION);
    }

    @ParameterizedTest
    @CsvSource({"ALIVE, true, WAIT", "ALIVE, false, JOIN", "DEAD, true, JOIN"})
    void a_node_joins_nobody_while_an_older_release_runs_a_member(
        MemberState state, boolean isReady, Founding expected) {
      var members =
          List.of(
              member("a", MemberState.ALIVE, false),
              member("b", MemberState.ALIVE, true),
              member("c", state, isReady, ClusterFeature.OLDEST - 1));

      assertThat(Founding.decide(id("a"), VERSION, members)).isEqualTo(expected);
    }

    @Test
    void even_the_first_node_joins_an_existing_cluster() {
      var members =
          List.of(member("a", MemberState.ALIVE, false), member("b", MemberState.ALIVE, true));

      assertThat(Founding.decide(id("a"), VERSION, members)).isEqualTo(Founding.JOIN);
    }

    @Test
    void a_new_cluster_expects_only_nodes_that_are_about_to_join() {
      var starting = List.of(member("b", MemberState.ALIVE, false));
      var others =
          List.of(
              withdrawn("b"),
              member("c", MemberState.DEAD, false),
              member("d", MemberState.ALIVE, true));

      assertThat(Founding.expectsMore(VERSION, starting, List.of("a#1"))).isTrue();
      assertThat(Founding.expectsMore(VERSION, starting, List.of("a#1", "b#1"))).isFalse();
      assertThat(Founding.expectsMore(new HazelcastVersion("5.8"), starting, List.of())).isFalse();
      assertThat(Founding.expectsMore(VERSION, others, List.of("a#1"))).isFalse();
    }

    @Test
    void dead_nodes_are_ignored() {
      var members =
          List.of(member("a", MemberState.DEAD, true), member("b", MemberState.ALIVE, false));

      assertThat(Founding.decide(id("b"), VERSION, members)).isEqualTo(Founding.FOUND);
    }

    @Test
    void a_node_that_withdrew_waits_for_the_next_candidate() {
      var members = List.of(withdrawn("a"), member("b", MemberState.ALIVE, false));

      assertThat(Founding.decide(id("b"), VERSION, members)).isEqualTo(Founding.FOUND);
      assertThat(Founding.decide(id("a"), VERSION, members)).isEqualTo(Founding.WAIT);
    }

    @Test
    void all_nodes_offer_again_if_no_candidate_is_left() {
      var members = List.of(withdrawn("a"), withdrawn("b"), member("c", MemberState.DEAD, false));

      assertThat(Founding.decide(id("a"), VERSION, members)).isEqualTo(Founding.OFFER);
      assertThat(Founding.decide(id("b"), VERSION, members)).isEqualTo(Founding.OFFER);
    }

    private static Member withdrawn(String name) {
      return new Member(
          id(name),
          ADDRESS,
          MemberState.ALIVE,
          1,
          NodeMetadata.PLAIN.withArbiter(ADDRESS).withoutArbiter());
    }
  }

  @Nested
  class WhichPartAnswers {

    private final List<Member> members =
        List.of(
            member("a", MemberState.ALIVE, true),
            member("b", MemberState.SUSPECT, true),
            member("c", MemberState.ALIVE, true),
            member("d", MemberState.ALIVE, false),
            member("e", MemberState.DEAD, true));

    @Test
    void a_part_with_a_majority_of_the_joined_nodes_is_accepted() {
      assertThat(ViewGuard.isMostOf(members, List.of("a#1", "b#1", "c#1"))).isTrue();
      assertThat(ViewGuard.isMostOf(members, List.of("a#1", "b#1"))).isTrue();
    }

    @Test
    void minorities_and_halves_are_rejected() {
      assertThat(ViewGuard.isMostOf(members, List.of("c#1", "e#1"))).isFalse();
      assertThat(ViewGuard.isMostOf(members.subList(0, 2), List.of("a#1"))).isFalse();
    }

    @Test
    void names_are_decided_by_the_larger_part_or_the_half_with_the_first_node() {
      assertThat(ViewGuard.decidesNames(members, List.of("b#1", "c#1"))).isTrue();
      assertThat(ViewGuard.decidesNames(members, List.of("a#1"))).isFalse();
      assertThat(ViewGuard.decidesNames(members.subList(0, 2), List.of("a#1"))).isTrue();
      assertThat(ViewGuard.decidesNames(members.subList(0, 2), List.of("b#1"))).isFalse();
    }

    @Test
    void without_a_larger_part_names_are_decided_by_the_part_with_the_first_node() {
      var apart =
          members.stream()
              .map(
                  m ->
                      new Member(
                          m.id(),
                          m.gossipAddress(),
                          m.state(),
                          m.version(),
                          m.metadata().withArbiterOutnumbered(true)))
              .toList();

      assertThat(ViewGuard.decidesNames(apart, List.of("a#1"))).isTrue();
      assertThat(ViewGuard.decidesNames(apart, List.of("b#1"))).isFalse();
      assertThat(
              ViewGuard.decidesNames(
                  List.of(apart.get(0), apart.get(1), members.get(2)), List.of("a#1")))
          .isFalse();
    }

    @Test
    void a_stopped_member_is_rejected() {
      try (var cluster = new InMemoryCluster()) {
        var guard =
            new ViewGuard(
                cluster.start("a", 1).membership(), this::endedMember, ViewGuard::isMostOf);

        assertThat(guard.get()).isEqualTo("Hazelcast has ended");
      }
    }

    private HazelcastInstance endedMember() {
      return (HazelcastInstance)
          Proxy.newProxyInstance(
              HazelcastInstance.class.getClassLoader(),
              new Class<?>[] {HazelcastInstance.class},
              (_, _, _) -> {
                throw new HazelcastInstanceNotActiveException();
              });
    }
  }

  @Test
  void deserialization_allows_the_cluster_state_but_no_code() {
    var filter = HazelcastConfigs.filter();

    for (var needed :
        List.of("com.hazelcast.cluster.ClusterState", "com.hazelcast.core.MemberLeftException")) {
      assertThat(filter.getWhitelist().isListed(needed)).isTrue();
      assertThat(filter.getBlacklist().isListed(needed)).isFalse();
    }
    assertThat(filter.isDefaultsDisabled()).isTrue();
    assertThat(filter.getWhitelist().isListed("org.apache.commons.collections.Transformer"))
        .isFalse();
    assertThat(filter.getWhitelist().isListed("java.net.URL")).isFalse();
    assertThat(filter.getBlacklist().isListed("com.hazelcast.jet.core.Processor")).isTrue();
  }

  @Test
  void the_name_store_rejects_a_wildcard_address() {
    assertThatThrownBy(
            () ->
                HazelcastOptions.of(
                    "c", new InetSocketAddress("0.0.0.0", 0), Protection.SECRET_ONLY.security()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected the address of one interface");
  }

  @Test
  void classes_that_cross_the_wire_have_numbers() {
    var types = new Serializables();

    for (int type : List.of(2, 7, 8, 9, 10, 11)) {
      assertThat(types.create(type).getFactoryId()).isEqualTo(TypeIds.FACTORY_ID);
      assertThat(types.create(type).getClassId()).isEqualTo(type);
    }
    assertThatThrownBy(() -> types.create(99)).hasMessageContaining("got: 99");
  }
}
