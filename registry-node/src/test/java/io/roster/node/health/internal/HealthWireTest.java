package io.roster.node.health.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.IdentityWire;
import io.roster.node.health.internal.protocol.HealthMessage.Opinion;
import io.roster.node.health.internal.protocol.Symptom;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HealthWireTest {

  record ReleasedOpinion(
      Map<NodeName, Set<Symptom>> seen,
      Set<NodeName> doubted,
      Set<NodeName> aside,
      boolean allowsAside) {}

  @Test
  void a_released_judge_spares_nobody_and_reads_the_rest_of_an_opinion() throws CodecException {
    var nodes = Set.of(new NodeName("c"));
    var released = new ReleasedOpinion(Map.of(), nodes, nodes, true);

    assertThat(readAs(Opinion.class, released))
        .isEqualTo(new Opinion(Map.of(), nodes, nodes, true, Set.of(), Set.of()));
    assertThat(
            readAs(ReleasedOpinion.class, new Opinion(Map.of(), nodes, nodes, true, nodes, nodes)))
        .isEqualTo(released);
  }

  private static Object readAs(Class<?> type, Object sent) throws CodecException {
    var types = MessageTypes.standard();
    return types
        .codecOf(type)
        .decode(types.codecOf(sent.getClass()).encode(sent), IdentityWire.NO_REPLIES);
  }
}
