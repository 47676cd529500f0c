package io.roster.node.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.transport.internal.netty.LinkProblem;
import java.util.List;
import java.util.Map;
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
}
