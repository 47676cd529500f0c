package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.wire.KeyCodec;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.KeyReport;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.proto.gossip.Accused;
import io.roster.proto.gossip.Address;
import io.roster.proto.gossip.Ping;
import io.roster.proto.gossip.PingRequest;
import io.roster.proto.gossip.Row;
import io.roster.proto.gossip.Rumor;
import io.roster.proto.gossip.State;
import io.roster.proto.gossip.Versions;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Invalid input from a key holder is counted, closes its stream and changes nothing. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
class HostileMemberIT {

  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final int COUNT_MAX = 1 << 20;
  private static final int SUSPICION = 50;
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
  private static final byte[] LARGEST = {0, (byte) 0xff, (byte) 0xff, (byte) 0xfc, 1};
  private static final StreamMessage.Digest ANOTHER_VIEW = new StreamMessage.Digest(-1, -1);

  private final GossipNodes nodes = new GossipNodes();
  private InetSocketAddress target;
  private long malformedBefore;
  private List<Tuple> viewBefore;

  @BeforeEach
  void start() throws IOException {
    // Preparing the large frames takes long, and a cold JVM needs seconds to parse them.
    var patient = withTimeout(GossipNodes.TIMEOUT).withSuspicionMultiplier(SUSPICION);
    nodes.start("a", 1, 0, settings -> settings.withOptions(patient));
    var seed = nodes.node("a").self().gossipAddress();
    nodes.start(
        "b", 1, 0, settings -> settings.withOptions(patient).withSeeds(() -> List.of(seed)));
    nodes.awaitUp("a", "b");
    target = nodes.node("a").self().gossipAddress();
    malformedBefore = malformed();
    viewBefore =
        nodes.node("a").members().stream()
            .map(member -> tuple(member.id(), member.gossipAddress(), member.metadata()))
            .toList();
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  record Invalid(String what, Consumer<io.roster.proto.gossip.Member.Builder> change) {
    @Override
    public String toString() {
      return what;
    }
  }

  static Stream<Invalid> absurdities() {
    return Stream.of(
        new Invalid("nobody", member -> member.clearId()),
        new Invalid("no name", member -> member.getIdBuilder().setName("")),
        new Invalid("a long name", member -> member.getIdBuilder().setName("n".repeat(64))),
        new Invalid("a very long name", member -> member.getIdBuilder().setName("n".repeat(2_000))),
        new Invalid("a name with a space", member -> member.getIdBuilder().setName("a b")),
        new Invalid("incarnation zero", member -> member.getIdBuilder().setIncarnation(0)),
        new Invalid("a negative incarnation", member -> member.getIdBuilder().setIncarnation(-1)),
        new Invalid(
            "a huge incarnation",
            member -> member.getIdBuilder().setIncarnation(NodeId.INCARNATION_MAX + 1)),
        new Invalid("a negative version", member -> member.setVersion(-1)),
        new Invalid("a huge version", member -> member.setVersion(1L << 62)),
        new Invalid("no state", member -> member.clearState()),
        new Invalid("no address", member -> member.clearAddress()),
        new Invalid("port zero", member -> member.getAddressBuilder().setPort(0)),
        new Invalid("a huge port", member -> member.getAddressBuilder().setPort(65_536)),
        new Invalid("a host's name", member -> member.getAddressBuilder().setHost("localhost")),
        new Invalid("five bytes of address", at(RawGossip.at(new byte[5]))),
        new Invalid("the unspecified address", at(RawGossip.at("0.0.0.0"))),
        new Invalid("the unspecified address of IPv6", at(RawGossip.at("::"))),
        new Invalid("a group's address", at(RawGossip.at("224.0.0.1"))),
        new Invalid("a group's address of IPv6", at(RawGossip.at("ff02::1"))),
        new Invalid("metadata of 513 bytes", RawGossip::oversizeMetadata),
        new Invalid("a negative weight", member -> member.getMetadataBuilder().setWeight(-1)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("absurdities")
  void an_invalid_member_is_rejected_in_every_message_type(Invalid invalid) throws IOException {
    var member = RawGossip.newcomer();
    invalid.change().accept(member);
    byte[] rows = RawGossip.message(RawGossip.rows().addRows(RawGossip.known(member)));

    sendDatagram(packet().addRumors(Rumor.newBuilder().setTold(member)));
    try (var insider = Insider.opening(target)) {
      insider.send(RawGossip.compare(member));
      insider.assertEnd();
    }
    try (var insider = comparing()) {
      insider.send(rows);
      insider.assertEnd();
    }
    try (var insider = compared()) {
      insider.send(rows);
      insider.assertEnd();
    }

    assertCounted(4);
    assertNothingChanged();
  }

  @Test
  void invalid_datagrams_change_nothing() throws IOException {
    var b = nodes.node("b").self().id();
    var about =
        Accused.newBuilder().setAbout(RawGossip.id(b)).setState(State.STATE_DEAD).setVersion(3);
    var request = PingRequest.newBuilder().setTarget("b").setAddress(RawGossip.at("127.0.0.1"));
    var invalid =
        List.of(
            packet().clearFrom(),
            packet().addRumors(RawGossip.accusing(about.clone().clearAbout())),
            packet().addRumors(RawGossip.accusing(about.clone().addAccusers(""))),
            packet().addRumors(RawGossip.accusing(about.clone().setState(State.STATE_ALIVE))),
            packet().addRumors(RawGossip.accusing(about.clone().setVersion(-1))),
            packet().addRumors(RawGossip.refuting(b, -1, 0)),
            packet().addRumors(RawGossip.refuting(b, 5, 1L << 62)),
            packet().setPing(Ping.newBuilder().setTarget("")),
            packet().setPingRequest(request.clone().setTarget("n".repeat(64))),
            packet().setPingRequest(request.clone().clearAddress()),
            packet().setPingRequest(request.clone().setAddress(RawGossip.at("0.0.0.0"))),
            packet().setPingRequest(request.clone().setAddress(RawGossip.at("224.0.0.1"))));

    for (var packet : invalid) {
      sendDatagram(packet);
    }

    assertCounted(invalid.size());
    assertNothingChanged();
  }

  /** The position of a message in a stream. */
  enum Turn {
    FIRST,
    AFTER_COMPARE,
    AS_ANSWER,
    AFTER_VERSIONS;

    private Set<String> due() {
      return switch (this) {
        case FIRST -> Set.of("Probe", "Compare", "WhoIs", "KeyOrder");
        case AFTER_COMPARE, AFTER_VERSIONS -> Set.of("Rows");
        case AS_ANSWER -> Set.of("Same", "Versions", "Rows");
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void an_unexpected_message_closes_its_stream(Turn turn) throws IOException {
    var messages = messages();
    messages.keySet().removeAll(turn.due());

    for (var message : messages.entrySet()) {
      try (var insider = at(turn)) {
        insider.send(message.getValue());
        insider.assertEnd();
      }
      await()
          .atMost(GossipNodes.TIMEOUT)
          .alias(message.getKey() + " is counted")
          .until(() -> malformed() > malformedBefore);
      malformedBefore++;
    }

    assertThat(malformed()).isEqualTo(malformedBefore);
    assertNothingChanged();
  }

  @Test
  void an_endless_stream_of_valid_messages_is_closed() throws IOException {
    var compare = new StreamMessage.Compare(nodes.node("b").self(), ANOTHER_VIEW);
    try (var insider = Insider.opening(target)) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < COUNT_MAX; i++) {
                  insider.send(compare);
                }
              })
          .isInstanceOf(IOException.class);
    }

    assertCounted(1);
    assertNothingChanged();
  }

  @Test
  void unsolicited_acks_change_nothing() throws IOException {
    var a = nodes.node("a").self().id();
    var b = nodes.node("b").self().id();
    long received = nodes.node("a").stats().datagramsReceived();
    int count = 300;
    try (var socket = new DatagramSocket()) {
      var encryptor = HostileInputIT.encryptor(GossipNodes.KEY, "test");
      for (int i = 0; i < count; i++) {
        var body =
            switch (i % 3) {
              case 0 -> new Packet.Nack(i);
              case 1 -> new Packet.Ack(i, b);
              default -> new Packet.Ack(i, a);
            };
        byte[] encrypted = encryptor.encrypt(PacketCodec.encode(new Packet(b, body, List.of())));
        socket.send(new DatagramPacket(encrypted, encrypted.length, target));
      }

      await()
          .atMost(GossipNodes.TIMEOUT)
          .until(() -> nodes.node("a").stats().datagramsReceived() >= received + count);
      HostileInputIT.assertNoReply(socket);
    }
    assertNothingChanged();
  }

  @Test
  void duplicate_requests_get_one_reply() throws IOException {
    var b = nodes.node("b").self();
    var known =
        RawGossip.known(
            RawGossip.newcomer()
                .setId(RawGossip.id(b.id()))
                .setAddress(RawGossip.at("127.0.0.1").setPort(b.gossipAddress().getPort()))
                .setVersion(0));
    var rows = RawGossip.rows();
    for (int i = 0; i < COUNT_MAX; i++) {
      rows.addWants("b");
    }
    int fitting =
        (Insider.MESSAGE_MAX - RawGossip.message(rows).length) / (known.getSerializedSize() + 4);
    for (int i = 0; i < fitting; i++) {
      rows.addRows(known);
    }
    try (var insider = comparing()) {
      insider.send(RawGossip.message(rows));

      assertThat(insider.receive())
          .isInstanceOfSatisfying(
              StreamMessage.Rows.class,
              answer ->
                  assertThat(answer.rows())
                      .extracting(row -> row.member().id().name())
                      .containsExactly(B));
      insider.assertEnd();
    }
    assertNothingChanged();
  }

  @Test
  void too_many_requests_are_malformed() throws IOException {
    var wants = RawGossip.rows();
    for (int i = 0; i <= COUNT_MAX; i++) {
      wants.addWants("b");
    }

    try (var insider = comparing()) {
      insider.send(RawGossip.message(wants));
      insider.assertEnd();
    }

    assertCounted(1);
    assertNothingChanged();
  }

  @Test
  void a_node_requests_no_more_entries_than_it_can_hold() throws IOException {
    var versions = Versions.newBuilder().setFrom(RawGossip.id(Insider.SELF));
    var row = Row.newBuilder().setIncarnation(1).setState(State.STATE_LEFT).setVersion(1);
    int size = row.setName("n0000000").build().getSerializedSize() + 2;
    for (int i = 0; i < Insider.MESSAGE_MAX / size - 10; i++) {
      versions.addRows(row.setName("n%07d".formatted(i)).build());
    }
    int max = GossipOptions.loopback().membersMax();
    try (var insider = compared()) {
      insider.send(RawGossip.message(versions));

      assertThat(insider.receive())
          .isInstanceOfSatisfying(
              StreamMessage.Rows.class, answer -> assertThat(answer.wants()).hasSize(max));
    }
    assertNothingChanged();
  }

  @Test
  void the_member_table_is_bounded() throws IOException {
    int max = 50;
    var options = withTimeout(GossipNodes.TIMEOUT).withMembersMax(max);
    nodes.start("small", 1, 0, settings -> settings.withOptions(options));
    var small = nodes.node("small");
    var rows = RawGossip.rows();
    var member = RawGossip.newcomer().setState(State.STATE_LEFT);
    int size = RawGossip.known(member).getSerializedSize() + 8;
    for (int i = 0; i < Insider.MESSAGE_MAX / size; i++) {
      member.getIdBuilder().setName("n%07d".formatted(i));
      rows.addRows(RawGossip.known(member));
    }
    try (var insider = comparing(small.self(), newcomer(MemberState.LEFT))) {
      insider.send(RawGossip.message(rows));
      assertThat(insider.receive()).isInstanceOf(StreamMessage.Rows.class);
      insider.assertEnd();
    }

    await().atMost(GossipNodes.TIMEOUT).until(() -> small.members().size() == max);
    assertThat(small.members()).filteredOn(Member::isUp).containsExactly(small.self());
  }

  @Test
  void frames_after_an_invalid_frame_are_dropped() throws IOException {
    byte[] rows =
        StreamCodec.encode(
            new StreamMessage.Rows(
                Insider.SELF,
                List.of(new StreamMessage.Known(newcomer(MemberState.ALIVE), 0)),
                List.of()));
    try (var insider = comparing()) {
      insider.sendBoth(new byte[] {1, 2, 3, 4}, rows);
      insider.assertEnd();
    }

    assertCounted(1);
    assertNothingChanged();
  }

  @Test
  void an_incomplete_frame_times_out() throws IOException {
    nodes.start("hasty", 1, 0, settings -> settings.withOptions(withTimeout(SHORT_TIMEOUT)));
    try (var insider = awaitComparing(nodes.node("hasty").self())) {
      insider.sendRaw(LARGEST);

      insider.assertEnd();
    }
  }

  @Test
  void a_slowly_sent_frame_times_out() throws IOException {
    nodes.start("hasty", 1, 0, settings -> settings.withOptions(withTimeout(SHORT_TIMEOUT)));
    try (var insider = awaitComparing(nodes.node("hasty").self())) {
      insider.sendRaw(LARGEST);
      insider.trickle(SHORT_TIMEOUT.dividedBy(4));

      insider.assertEnd();
    }
  }

  private Insider at(Turn turn) throws IOException {
    return switch (turn) {
      case FIRST -> Insider.opening(target);
      case AFTER_COMPARE -> comparing();
      case AS_ANSWER -> compared();
      case AFTER_VERSIONS -> {
        var insider = compared();
        insider.send(new StreamMessage.Versions(Insider.SELF, List.of()));
        assertThat(insider.receive()).isInstanceOf(StreamMessage.Rows.class);
        yield insider;
      }
    };
  }

  /** Has sent Compare and received Versions. */
  private Insider comparing() throws IOException {
    // Impersonate a known member, so that the view does not change.
    return comparing(nodes.node("a").self(), nodes.node("b").self());
  }

  private static Insider comparing(Member node, Member self) throws IOException {
    var insider = Insider.opening(node.gossipAddress());
    insider.send(new StreamMessage.Compare(self, ANOTHER_VIEW));
    assertThat(insider.receive()).isInstanceOf(StreamMessage.Versions.class);
    return insider;
  }

  /** A short stream timeout can end a stream before its first message. */
  private static Insider awaitComparing(Member node) {
    return await()
        .atMost(GossipNodes.TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> comparing(node, newcomer(MemberState.LEFT)), _ -> true);
  }

  /** Has received Compare from the node. */
  private Insider compared() throws IOException {
    var insider = Insider.openedBy(target);
    assertThat(insider.receive()).isInstanceOf(StreamMessage.Compare.class);
    return insider;
  }

  private Map<String, byte[]> messages() {
    var b = nodes.node("b").self().id();
    var news = newcomer(MemberState.ALIVE);
    var known = new StreamMessage.Known(news, 0);
    var messages = new LinkedHashMap<String, byte[]>();
    messages.put("nonsense", new byte[] {1, 2, 3, 4});
    messages.put("nothing", new byte[0]);
    messages.put("Probe", StreamCodec.encode(new StreamMessage.Probe(Insider.SELF, A)));
    messages.put("Alive", StreamCodec.encode(new StreamMessage.Alive(b)));
    messages.put("Compare", StreamCodec.encode(new StreamMessage.Compare(news, ANOTHER_VIEW)));
    messages.put("Same", StreamCodec.encode(new StreamMessage.Same()));
    messages.put(
        "Versions", StreamCodec.encode(new StreamMessage.Versions(Insider.SELF, List.of())));
    messages.put(
        "Rows",
        StreamCodec.encode(new StreamMessage.Rows(Insider.SELF, List.of(known), List.of(B))));
    messages.put("WhoIs", StreamCodec.encode(new StreamMessage.WhoIs(B)));
    messages.put("ThisIs", StreamCodec.encode(new StreamMessage.ThisIs(List.of(news))));
    messages.put("KeyOrder", KeyCodec.encode(KeyOrder.of(KeyOrder.Verb.LIST, 0)));
    messages.put("KeyReport", KeyCodec.encode(new KeyReport(b, List.of(1), List.of(1), "")));
    return messages;
  }

  private static GossipOptions withTimeout(Duration timeout) {
    return GossipOptions.loopback().withStreamTimeout(timeout);
  }

  private static Member newcomer(MemberState state) {
    return new Member(Insider.SELF, GossipNodes.loopback(9), state, 1, NodeMetadata.PLAIN);
  }

  private static Consumer<io.roster.proto.gossip.Member.Builder> at(Address.Builder address) {
    return member -> member.setAddress(address);
  }

  private static io.roster.proto.gossip.Packet.Builder packet() {
    return io.roster.proto.gossip.Packet.newBuilder().setFrom(RawGossip.id(Insider.SELF));
  }

  private void sendDatagram(io.roster.proto.gossip.Packet.Builder packet) throws IOException {
    try (var socket = new DatagramSocket()) {
      byte[] encrypted =
          HostileInputIT.encryptor(GossipNodes.KEY, "test").encrypt(packet.build().toByteArray());
      socket.send(new DatagramPacket(encrypted, encrypted.length, target));
    }
  }

  private void assertCounted(long count) {
    await()
        .atMost(GossipNodes.TIMEOUT)
        .untilAsserted(() -> assertThat(malformed()).isEqualTo(malformedBefore + count));
  }

  /** The view is unchanged, no member was declared dead, and rumors spread in both directions. */
  private void assertNothingChanged() {
    assertThat(nodes.node("a").members())
        .extracting(Member::id, Member::gossipAddress, Member::metadata)
        .containsExactlyInAnyOrderElementsOf(viewBefore);
    nodes.node("a").updateMetadata(metadata -> metadata.withWeight(7));
    nodes.node("b").updateMetadata(metadata -> metadata.withWeight(8));
    for (var observer : List.of("a", "b")) {
      await().atMost(GossipNodes.TIMEOUT).until(() -> weight(observer, A) == 7);
      await().atMost(GossipNodes.TIMEOUT).until(() -> weight(observer, B) == 8);
      assertThat(nodes.events(observer)).noneMatch(MemberEvent.Down.class::isInstance);
    }
    nodes.awaitUp("a", "b");
  }

  private int weight(String observer, NodeName name) {
    return nodes.node(observer).member(name).orElseThrow().metadata().weight();
  }

  private long malformed() {
    return nodes.node("a").stats().rejected().getOrDefault(Rejection.MALFORMED, 0L);
  }
}
