package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.node.common.internal.SourceCommit;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PeerChannelTest {

  private static final NodeId A = new NodeId(new NodeName("a"), 1);
  private static final NodeId B = new NodeId(new NodeName("b"), 1);

  private final Queue<Runnable> inbox = new ArrayDeque<>();

  @Test
  void nodes_know_each_others_commit_while_they_are_linked_even_if_one_listens_late() {
    try (var network = new LoopbackNetwork()) {
      var a = new PeerChannel(network.join(A, inbox::add, _ -> false), "1.4");
      var b = new PeerChannel(network.join(B, inbox::add, _ -> false), "");
      listen(a);
      network.link(A.name(), B.name());
      assertThat(commitAt(a, B)).isSameAs(SourceCommit.UNKNOWN);

      listen(b);
      assertThat(commitAt(a, B)).isEqualTo(SourceCommit.OWN);
      assertThat(commitAt(b, A)).isEqualTo(SourceCommit.OWN);
      assertThat(b.appVersionOf(A)).isEqualTo("1.4");
      assertThat(a.appVersionOf(B)).isEmpty();

      network.cut(A.name(), B.name());
      assertThat(commitAt(a, B)).isSameAs(SourceCommit.UNKNOWN);

      network.link(A.name(), B.name());
      assertThat(commitAt(a, B)).isEqualTo(SourceCommit.OWN);
    }
  }

  private SourceCommit commitAt(PeerChannel channel, NodeId node) {
    while (!inbox.isEmpty()) {
      inbox.remove().run();
    }
    return channel.commitOf(node);
  }

  private static void listen(PeerChannel channel) {
    channel.listen((_, _) -> {}, (_, _) -> {}, ask -> new AdminFrame.Reply(ask.id(), 404, ""));
  }
}
