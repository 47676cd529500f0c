package io.roster.node.raftregistry.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import org.junit.jupiter.api.Test;

class PeerStagesTest {
  private static final NodeId A = new NodeId(new NodeName("a"), 1);
  private final PeerStages peers = new PeerStages();

  @Test
  void a_used_log_may_be_half_imported_until_the_linked_nodes_deny_it() {
    peers.linked.add(A);
    assertThat(peers.maySkipImport(false, true)).isFalse();

    peers.heard(A, HandoverStage.EMPTY);
    assertThat(peers.maySkipImport(false, true)).isTrue();

    peers.heard(A, HandoverStage.IMPORTS_OWN);
    assertThat(peers.maySkipImport(true, true)).isFalse();
  }

  @Test
  void a_member_or_a_linked_node_may_decide_alone_until_it_has_announced_its_stage() {
    var other = new NodeId(new NodeName("other"), 1);
    peers.members.add(A);
    assertThat(peers.areAllHeard()).isFalse();

    peers.heard(A, HandoverStage.EMPTY);
    assertThat(peers.areAllHeard()).isTrue();

    peers.linked.add(other);
    assertThat(peers.areAllHeard()).isFalse();
  }

  @Test
  void a_silent_peer_delays_a_start_only_until_a_voter_has_the_quorum() {
    peers.linked.add(new NodeId(new NodeName("silent"), 1));
    assertThat(peers.maySkipImport(true, true)).isTrue();

    peers.heard(A, HandoverStage.ON_LOG);
    assertThat(peers.maySkipImport(false, false)).isTrue();
  }
}
