package io.roster.node.quorum.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.wire.NamesCodec;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import io.roster.node.quorum.wire.QuorumCodec.Addressed;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuorumFuzzTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 7);
  private static final List<Addressed> SAMPLES =
      Stream.of(
              new QuorumMessage.Hello(Set.of(NODE.name())),
              new QuorumMessage.Renew(-5, 2, Set.of(new NodeName("a"))),
              new QuorumMessage.Grant(5, Set.of(NODE)),
              new QuorumMessage.Leave())
          .map(message -> new Addressed(9, message))
          .toList();

  @Test
  void messages_between_nodes() {
    Fuzz.codec(
        SAMPLES.stream().map(sample -> QuorumCodec.encode(sample).toByteArray()).toList(),
        bytes -> QuorumCodec.decode(ByteString.copyFrom(bytes)),
        message -> QuorumCodec.encode(message).toByteArray(),
        WireException.class);
  }

  @Test
  void stages_of_the_handover() throws WireException {
    ByteString sample =
        HandoverCodec.encode(
            new HandoverCodec.Progress(HandoverStage.ON_LOG, new TreeSet<>(Set.of(NODE.name()))));
    assertThat(HandoverCodec.decode(sample).stage()).isEqualTo(HandoverStage.ON_LOG);
    Fuzz.codec(
        List.of(sample.toByteArray()),
        bytes -> HandoverCodec.decode(ByteString.copyFrom(bytes)),
        it -> HandoverCodec.encode(it).toByteArray(),
        WireException.class);
  }

  @Test
  void frames_of_the_quorum_differ_from_those_of_names() throws WireException {
    for (var sample : SAMPLES) {
      ByteString frame = QuorumCodec.encode(sample);

      assertThat(VoterFrame.matchesAny(frame)).isTrue();
      assertThat(QuorumCodec.decode(frame)).isEqualTo(sample);
    }
    assertThat(VoterFrame.matchesAny(NamesCodec.encode(new NamesMessage.Want(0)))).isFalse();
  }
}
