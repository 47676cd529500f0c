package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.wire.NamesCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerMessagesTest {

  @Test
  void a_message_about_the_log_does_not_reach_a_later_incarnation() {
    var before = new NodeId(new NodeName("b"), 1);
    var restarted = new NodeId(before.name(), 2);
    var received = new ArrayList<Frame>();
    try (var cluster = new InMemoryCluster();
        var node = cluster.start("a", 1);
        var system = ProcessSystem.builder(node.id()).build();
        var network = new LoopbackNetwork()) {
      var transport = network.join(node.id(), Runnable::run, _ -> false);
      network
          .join(restarted, Runnable::run, _ -> false)
          .onFrames(Feature.NAMES, (_, frame) -> received.add(frame));
      network.link(node.id().name(), restarted.name());
      var messages =
          new PeerMessages(
              new NamesContext(system, transport, node.membership(), Resolver.KEEP_NONE));

      messages.send(List.of(before), new NamesMessage.Budget(1));
      messages.send(List.of(restarted), new NamesMessage.Budget(2));
    }

    assertThat(received)
        .map(Frame::payload)
        .containsExactly(NamesCodec.encode(new NamesMessage.Budget(2)));
  }
}
