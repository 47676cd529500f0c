package io.roster.net.membership.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.fuzz.Fuzz;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gossip as it is after decryption, damaged in every way. */
class GossipFuzzTest {

  @Test
  void packets() {
    Fuzz.codec(
        GossipCodecTest.packets().map(PacketCodec::encode).toList(),
        PacketCodec::decode,
        PacketCodec::encode,
        MalformedGossip.class);
  }

  @Test
  void messages_of_a_stream() {
    Fuzz.codec(
        GossipCodecTest.streamMessages().map(StreamCodec::encode).toList(),
        StreamCodec::decode,
        StreamCodec::encode,
        MalformedGossip.class);
  }

  @Test
  void orders_about_keys() {
    var install = new KeyOrder(KeyOrder.Verb.INSTALL, 7, new byte[32]);

    Fuzz.codec(
        Stream.of(install, KeyOrder.of(KeyOrder.Verb.LIST, 0)).map(KeyCodec::encode).toList(),
        KeyCodec::order,
        order -> order.map(KeyCodec::encode).orElse(new byte[0]),
        MalformedGossip.class);
  }

  @Test
  void reports_about_keys() {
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
