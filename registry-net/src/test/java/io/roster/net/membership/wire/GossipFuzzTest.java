package io.roster.net.membership.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.fuzz.Fuzz;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GossipFuzzTest {

  @Test
  void packets() {
    Fuzz.codec(
        GossipCodecTest.packets().map(PacketCodec::encode).toList(),
        bytes -> PacketCodec.decode(bytes, () -> {}),
        PacketCodec::encode,
        MalformedGossip.class);
  }

  @Test
  void stream_messages() {
    Fuzz.codec(
        GossipCodecTest.streamMessages().map(StreamCodec::encode).toList(),
        StreamCodec::decode,
        StreamCodec::encode,
        MalformedGossip.class);
  }

  @Test
  void key_commands() {
    var install = new KeyOrder(KeyOrder.Verb.INSTALL, 7, ByteString.copyFrom(new byte[32]));

    Fuzz.codec(
        Stream.of(install, KeyOrder.of(KeyOrder.Verb.LIST, 0)).map(KeyCodec::encode).toList(),
        KeyCodec::command,
        command -> command.map(KeyCodec::encode).orElse(new byte[0]),
        MalformedGossip.class);
  }

  @Test
  void key_reports() {
    var from = new NodeId(new NodeName("a"), 3);

    Fuzz.codec(
        Stream.of(
                new KeyReport(from, List.of(1, 2), List.of(1, 2), ""),
                new KeyReport(from, List.of(1, 2), List.of(2), "not there"))
            .map(KeyCodec::encode)
            .toList(),
        KeyCodec::report,
        KeyCodec::encode,
        MalformedGossip.class);
  }
}
