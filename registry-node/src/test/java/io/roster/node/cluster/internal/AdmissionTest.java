package io.roster.node.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.transport.internal.netty.LinkProblem;
import io.roster.net.wire.ClusterFeature;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AdmissionTest {

  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final LinkProblem REFUSED = new LinkProblem(true, "expected TLS");
  private static final LinkProblem UNREACHABLE = new LinkProblem(false, "connection refused");

  @Test
  void a_node_is_refused_when_it_has_tried_all_others_and_one_refused_it() {
    assertThat(Admission.refusal(List.of(B, C), Map.of(B, UNREACHABLE, C, REFUSED)))
        .contains("no link to c (expected TLS)");
  }

  @Test
  void a_node_that_has_not_tried_all_others_may_still_be_accepted() {
    assertThat(Admission.refusal(List.of(B, C), Map.of(C, REFUSED))).isEmpty();
  }

  @Test
  void a_node_with_unreachable_peers_is_not_refused() {
    assertThat(Admission.refusal(List.of(B), Map.of(B, UNREACHABLE))).isEmpty();
    assertThat(Admission.refusal(List.of(), Map.of())).isEmpty();
  }

  @Test
  void a_node_stays_out_of_a_cluster_with_a_member_from_before_the_last_release() {
    Member released = member(B, ClusterFeature.OLDEST);

    assertThat(OldNodes.refusal(Stream.of(released))).isEmpty();
    assertThat(OldNodes.refusal(Stream.of(released, member(C, ClusterFeature.OLDEST - 1))))
        .hasValueSatisfying(it -> assertThat(it).contains("on [c]", ClusterFeature.REMEDY));
  }

  private static Member member(NodeName name, int version) {
    return new Member(
        new NodeId(name, 1),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        MemberState.ALIVE,
        0,
        NodeMetadata.PLAIN.withProtocols(new ProtocolVersions(2, version)));
  }
}
