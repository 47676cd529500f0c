package io.roster.net.membership.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GossipCodecTest {

  private static final NodeName NAME = new NodeName("a".repeat(63));
  private static final NodeId ID = new NodeId(NAME, NodeId.INCARNATION_MAX);
  private static final InetSocketAddress IPV6 =
      new InetSocketAddress(InetAddress.ofLiteral("2001:db8::1"), 65_535);

  static Stream<Packet> packets() {
    return Stream.of(
        new Packet(ID, new Packet.RumorsOnly(), rumors()),
        new Packet(ID, new Packet.Ping(-1, new Packet.Named(NAME)), List.of()),
        new Packet(ID, new Packet.Ping(1, new Packet.AnyNode()), List.of()),
        new Packet(ID, new Packet.Ack(2, ID), rumors()),
        new Packet(ID, new Packet.Ack(2, new NodeId(new NodeName("b"), 1)), List.of()),
        new Packet(ID, new Packet.PingRequest(3, NAME, IPV6), List.of()),
        new Packet(ID, new Packet.Nack(4), List.of()));
  }

  static Stream<StreamMessage> streamMessages() {
    return Stream.of(
        new StreamMessage.Probe(ID, NAME),
        new StreamMessage.Alive(ID),
        new StreamMessage.Compare(member(), new StreamMessage.Digest(7, -9)),
        new StreamMessage.Same(),
        new StreamMessage.Versions(ID, List.of(new StreamMessage.Row(ID, MemberState.SUSPECT, 8))),
        new StreamMessage.Rows(ID, List.of(new StreamMessage.Known(member(), 12)), List.of(NAME)),
        new StreamMessage.WhoIs(NAME),
        new StreamMessage.ThisIs(List.of(member())));
  }

  @ParameterizedTest
  @MethodSource("packets")
  void a_packet_round_trips(Packet packet) throws MalformedGossip {
    assertThat(decode(PacketCodec.encode(packet))).isEqualTo(packet);
  }

  @ParameterizedTest
  @MethodSource("streamMessages")
  void a_stream_message_round_trips(StreamMessage message) throws MalformedGossip {
    assertThat(StreamCodec.decode(StreamCodec.encode(message))).isEqualTo(message);
  }

  @ParameterizedTest
  @MethodSource("packets")
  void sizes_are_upper_bounds(Packet packet) {
    int bound = Sizes.PACKET + packet.rumors().stream().mapToInt(Sizes::of).sum();

    assertThat(PacketCodec.encode(packet).length).isLessThanOrEqualTo(bound);
  }

  @Test
  void a_ping_is_at_least_as_long_as_a_bare_ack() {
    var asker = new NodeId(new NodeName("a"), 1);
    byte[] answer = PacketCodec.encode(new Packet(ID, new Packet.Ack(9, ID), List.of()));

    for (var addressee : List.of(new Packet.AnyNode(), new Packet.Named(NAME))) {
      byte[] request =
          PacketCodec.encode(new Packet(asker, new Packet.Ping(9, addressee), List.of()));

      assertThat(request.length).isGreaterThanOrEqualTo(answer.length);
    }
  }

  @Test
  void a_huge_version_is_malformed() {
    var rumor = new Rumor.Accused(ID, Long.MAX_VALUE, MemberState.DEAD, List.of());
    byte[] bytes = PacketCodec.encode(new Packet(ID, new Packet.RumorsOnly(), List.of(rumor)));

    assertThatThrownBy(() -> decode(bytes))
        .isInstanceOf(MalformedGossip.class)
        .hasMessageContaining("expected a version");
  }

  @Test
  void a_lookup_reply_with_two_members_is_malformed() {
    byte[] bytes = StreamCodec.encode(new StreamMessage.ThisIs(List.of(member(), member())));

    assertThatThrownBy(() -> StreamCodec.decode(bytes))
        .isInstanceOf(MalformedGossip.class)
        .hasMessageContaining("expected at most one member");
  }

  @Test
  void a_huge_incarnation_is_malformed() throws Exception {
    byte[] bytes = PacketCodec.encode(new Packet(ID, new Packet.RumorsOnly(), List.of()));
    var packet = io.roster.proto.gossip.Packet.parseFrom(bytes).toBuilder();
    packet.getFromBuilder().setIncarnation(Long.MAX_VALUE);

    assertThatThrownBy(() -> decode(packet.build().toByteArray()))
        .isInstanceOf(MalformedGossip.class)
        .hasMessageContaining("expected an incarnation");
  }

  @Test
  void oversized_metadata_is_malformed() {
    var roles = new TreeSet<String>();
    for (int i = 0; i < 100; i++) {
      roles.add("a-rather-long-role-" + i);
    }
    var fat = new Member(ID, IPV6, MemberState.ALIVE, 0, NodeMetadata.PLAIN.withRoles(roles));
    byte[] bytes =
        PacketCodec.encode(new Packet(ID, new Packet.RumorsOnly(), List.of(new Rumor.Told(fat))));

    assertThatThrownBy(() -> decode(bytes))
        .isInstanceOf(MalformedGossip.class)
        .hasMessageContaining("at most 512 bytes");
  }

  @Nested
  class Of_a_later_version {

    private final AtomicInteger unknown = new AtomicInteger();

    /* Field 15 of a rumor, which no version has yet. */
    private static io.roster.proto.gossip.Rumor news() {
      return io.roster.proto.gossip.Rumor.newBuilder()
          .setUnknownFields(
              UnknownFieldSet.newBuilder()
                  .addField(15, UnknownFieldSet.Field.newBuilder().addFixed64(7).build())
                  .build())
          .build();
    }

    private static io.roster.proto.gossip.Packet.Builder answer() throws Exception {
      return io.roster.proto.gossip.Packet.parseFrom(
          PacketCodec.encode(new Packet(ID, new Packet.Ack(2, ID), rumors())))
          .toBuilder();
    }

    @Test
    void unknown_rumors_are_skipped_and_the_ack_is_kept() throws Exception {
      byte[] bytes = answer().addRumors(0, news()).addRumors(news()).build().toByteArray();

      var packet = PacketCodec.decode(bytes, unknown::incrementAndGet);

      assertThat(packet).isEqualTo(new Packet(ID, new Packet.Ack(2, ID), rumors()));
      assertThat(unknown).hasValue(2);
    }

    @Test
    void rumors_with_unknown_states_are_skipped() throws Exception {
      var packet = answer();
      packet.getRumorsBuilder(0).getToldBuilder().setStateValue(9);
      packet.getRumorsBuilder(2).getAccusedBuilder().setStateValue(9);

      var heard = PacketCodec.decode(packet.build().toByteArray(), unknown::incrementAndGet);

      assertThat(heard.body()).isEqualTo(new Packet.Ack(2, ID));
      assertThat(heard.rumors()).containsExactly(rumors().get(1));
      assertThat(unknown).hasValue(2);
    }

    @Test
    void rows_with_unknown_states_are_skipped() throws Exception {
      var row = new StreamMessage.Row(ID, MemberState.SUSPECT, 8);
      var known = new StreamMessage.Known(member(), 12);
      var versions = stream(new StreamMessage.Versions(ID, List.of(row, row)));
      versions.getVersionsBuilder().getRowsBuilder(0).setStateValue(9);
      var rows = stream(new StreamMessage.Rows(ID, List.of(known, known), List.of(NAME)));
      rows.getRowsBuilder().getRowsBuilder(1).getMemberBuilder().setStateValue(9);
      var latest = stream(new StreamMessage.ThisIs(List.of(member(), member())));
      latest.getThisIsBuilder().getLatestBuilder(0).setStateValue(9);

      assertThat(received(versions)).isEqualTo(new StreamMessage.Versions(ID, List.of(row)));
      assertThat(received(rows))
          .isEqualTo(new StreamMessage.Rows(ID, List.of(known), List.of(NAME)));
      assertThat(received(latest)).isEqualTo(new StreamMessage.ThisIs(List.of(member())));
      assertThat(unknown).hasValue(3);
    }

    @Test
    void malformed_known_fields_are_still_rejected() throws Exception {
      var packet = answer().addRumors(0, news());
      packet.getRumorsBuilder(1).getToldBuilder().setVersion(-1);
      var unsaid = answer();
      unsaid.getRumorsBuilder(0).getToldBuilder().clearState();
      var compare = stream(new StreamMessage.Compare(member(), new StreamMessage.Digest(7, -9)));
      compare.getCompareBuilder().getSelfBuilder().setStateValue(9);

      assertThatThrownBy(() -> decode(packet.build().toByteArray()))
          .isInstanceOf(MalformedGossip.class);
      assertThatThrownBy(() -> decode(unsaid.build().toByteArray()))
          .isInstanceOf(MalformedGossip.class);
      assertThatThrownBy(() -> received(compare)).isInstanceOf(MalformedGossip.class);
    }

    private static io.roster.proto.gossip.StreamMessage.Builder stream(StreamMessage message)
        throws Exception {
      return io.roster.proto.gossip.StreamMessage.parseFrom(StreamCodec.encode(message))
          .toBuilder();
    }

    private StreamMessage received(io.roster.proto.gossip.StreamMessage.Builder message)
        throws MalformedGossip {
      return StreamCodec.decode(message.build().toByteArray(), unknown::incrementAndGet);
    }
  }

  private static List<Rumor> rumors() {
    return List.of(
        new Rumor.Told(member()),
        new Rumor.Refuted(ID, 1L << 61, 1L << 60),
        new Rumor.Accused(ID, 1L << 61, MemberState.LEFT, List.of(NAME, NAME, NAME)));
  }

  private static Member member() {
    return new Member(
        ID,
        IPV6,
        MemberState.SUSPECT,
        1L << 61,
        NodeMetadata.PLAIN
            .withLink(IPV6)
            .withArbiter(InetSocketAddress.createUnresolved("db.example.org", 5_701))
            .withArbiterReady(true)
            .withArbiterOutnumbered(true)
            .asLeaving()
            .withWeight(Integer.MAX_VALUE)
            .withRoles(new TreeSet<>(Set.of("workers", "ä-ö")))
            .withProtocols(new ProtocolVersions(ProtocolVersions.MAX, ProtocolVersions.MAX)));
  }

  private static Packet decode(byte[] bytes) throws MalformedGossip {
    return PacketCodec.decode(bytes, () -> {});
  }
}
