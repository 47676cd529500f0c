package io.roster.node.health.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.CodecException;
import io.roster.node.health.internal.protocol.HealthMessage;
import io.roster.node.health.internal.protocol.ProbePath;
import io.roster.node.health.internal.protocol.Symptom;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HealthFuzzTest {

  @Test
  void probes() throws CodecException {
    var node = new NodeName("c");
    var seen = Map.of(node, Set.copyOf(EnumSet.of(Symptom.SLOW_REPLIES, Symptom.NO_UDP)));
    var opinion =
        new HealthMessage.Opinion(
            new TreeMap<>(seen), Set.of(node), Set.of(node), true, Set.of(node), Set.of(node));
    Fuzz.codec(
        List.of(
            encode(new HealthMessage.Ping(ProbePath.CONTROL, -7, "xx", opinion)),
            encode(new HealthMessage.Pong(ProbePath.DATA, 7, "", 9, true))),
        bytes -> HealthPart.decode(ByteString.copyFrom(bytes)),
        HealthFuzzTest::encode,
        CodecException.class);
  }

  private static byte[] encode(HealthMessage message) throws CodecException {
    return HealthPart.CODEC.encode(message).toByteArray();
  }
}
