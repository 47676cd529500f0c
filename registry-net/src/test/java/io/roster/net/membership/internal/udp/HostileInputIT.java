package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Encryptor;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.internal.crypto.StreamClient;
import io.roster.net.membership.wire.KeyCodec;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import io.roster.net.membership.wire.Rumor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Input from an attacker is counted, changes nothing and gets no reply. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class HostileInputIT {

  private static final NodeId ATTACKER = new NodeId(new NodeName("stranger"), 1);
  private static final int REPLY_MILLIS = 400;
  private static final int STREAMS_MAX = 128;
  private static final int STREAMS_PER_ADDRESS_MAX = 32;
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

  private final GossipNodes nodes = new GossipNodes();
  private InetSocketAddress target;

  @BeforeEach
  void start() throws IOException {
    nodes.startAll("a", "b");
    target = nodes.node("a").self().gossipAddress();
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  record Hostile(String what, Rejection why, Supplier<byte[]> bytes) {
    @Override
    public String toString() {
      return what;
    }
  }

  static Stream<Hostile> datagrams() {
    return Stream.of(
        new Hostile("nothing", Rejection.TRUNCATED, () -> new byte[0]),
        new Hostile(
            "truncated header", Rejection.TRUNCATED, () -> Arrays.copyOf(encrypted("test"), 20)),
        new Hostile("truncated text", Rejection.FORGED, () -> shortened(encrypted("test"))),
        new Hostile("a changed bit", Rejection.FORGED, () -> changed(encrypted("test"))),
        new Hostile("another cluster", Rejection.FORGED, () -> encrypted("other")),
        new Hostile(
            "another key",
            Rejection.UNKNOWN_KEY,
            () -> encryptor(GossipKey.generate(), "test").encrypt(ping())),
        new Hostile("not sealed", Rejection.NOT_GOSSIP, () -> open().encrypt(ping())),
        new Hostile("the largest datagram", Rejection.NOT_GOSSIP, () -> new byte[65_507]),
        new Hostile(
            "authentic nonsense",
            Rejection.MALFORMED,
            () -> encryptor(GossipNodes.KEY, "test").encrypt(new byte[] {1, 2, 3, 4})),
        new Hostile(
            "an absurd count of accusers",
            Rejection.MALFORMED,
            () -> encryptor(GossipNodes.KEY, "test").encrypt(tooManyAccusers())),
        new Hostile(
            "an absurd version",
            Rejection.MALFORMED,
            () -> encryptor(GossipNodes.KEY, "test").encrypt(invalidVersion())),
        new Hostile(
            "absurd metadata",
            Rejection.MALFORMED,
            () -> encryptor(GossipNodes.KEY, "test").encrypt(oversizedMetadata())));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("datagrams")
  void a_hostile_datagram_changes_nothing_and_is_not_answered(Hostile hostile) throws IOException {
    var before = view();
    long counted = rejected(hostile.why());

    try (var socket = new DatagramSocket()) {
      byte[] bytes = hostile.bytes().get();
      socket.send(new DatagramPacket(bytes, bytes.length, target));

      assertNoReply(socket);
    }

    await().atMost(GossipNodes.TIMEOUT).until(() -> rejected(hostile.why()) > counted);
    assertUnchanged(before);
  }

  @Test
  void a_replayed_datagram_is_not_answered_a_second_time() throws IOException {
    byte[] encrypted = encrypted("test");
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout((int) GossipNodes.TIMEOUT.toMillis());
      socket.send(new DatagramPacket(encrypted, encrypted.length, target));
      socket.receive(new DatagramPacket(new byte[2_000], 2_000));

      socket.send(new DatagramPacket(encrypted, encrypted.length, target));

      assertNoReply(socket);
    }
    await().atMost(GossipNodes.TIMEOUT).until(() -> rejected(Rejection.REPLAYED) > 0);
  }

  @Test
  void an_unknown_address_gets_no_more_than_it_sent() throws IOException {
    byte[] encrypted = encrypted("test");
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout((int) GossipNodes.TIMEOUT.toMillis());
      socket.send(new DatagramPacket(encrypted, encrypted.length, target));
      var reply = new DatagramPacket(new byte[2_000], 2_000);
      socket.receive(reply);

      assertThat(reply.getLength()).isLessThanOrEqualTo(encrypted.length);
      assertNoReply(socket);
    }
    assertThat(nodes.node("a").member(ATTACKER.name())).isEmpty();
  }

  enum Frame {
    LENGTH_OF_TWO_GIB(Rejection.OVERSIZED),
    NEGATIVE_LENGTH(Rejection.OVERSIZED),
    TOO_LONG_FOR_A_STRANGER(Rejection.OVERSIZED),
    OF_ANOTHER_STREAM(Rejection.FORGED);

    private final Rejection why;

    Frame(Rejection why) {
      this.why = why;
    }

    byte[] bytes() {
      return switch (this) {
        case LENGTH_OF_TWO_GIB -> new byte[] {0x7f, -1, -1, -1, 1, 2, 3};
        case NEGATIVE_LENGTH -> new byte[] {-1, -1, -1, -1, 1, 2, 3};
        case TOO_LONG_FOR_A_STRANGER -> new byte[] {0, 0, 0x10, 1, 1, 2, 3};
        case OF_ANOTHER_STREAM -> {
          byte[] encrypted = encrypted("test");
          byte[] frame = new byte[4 + encrypted.length];
          frame[3] = (byte) encrypted.length;
          System.arraycopy(encrypted, 0, frame, 4, encrypted.length);
          yield frame;
        }
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_hostile_frame_ends_its_stream_without_an_answer(Frame frame) throws IOException {
    var before = view();
    try (var socket = new Socket(target.getAddress(), target.getPort())) {
      socket.setSoTimeout((int) GossipNodes.TIMEOUT.toMillis());
      var in = new DataInputStream(socket.getInputStream());
      in.skipNBytes(4 + Ciphers.CHALLENGE);
      new DataOutputStream(socket.getOutputStream()).write(frame.bytes());

      assertThat(endOf(in)).isEqualTo(-1);
    }
    if (frame != Frame.NEGATIVE_LENGTH) {
      await().atMost(GossipNodes.TIMEOUT).until(() -> rejected(frame.why) > 0);
    }
    assertUnchanged(before);
  }

  @Test
  void slow_unauthenticated_streams_are_closed() throws IOException {
    var options = GossipOptions.loopback();
    nodes.start(
        "hasty", 1, 0, settings -> settings.withOptions(options).withSeeds(() -> List.of(target)));
    nodes.awaitUp("a", "b", "hasty");
    var address = nodes.node("hasty").self().gossipAddress();
    try (var attacker = new SlowAttacker(address)) {
      attacker.open(STREAMS_MAX, address.getAddress());
      attacker.trickle(options.streamTimeout().dividedBy(4));

      awaitAnswer(address);
      attacker.awaitEnd(STREAMS_MAX);
    }
    nodes.awaitUp("a", "b", "hasty");
  }

  @Test
  void unauthenticated_streams_are_limited_per_address() throws IOException {
    var address = startWithLongTimeout();
    try (var attacker = new SlowAttacker(address)) {
      attacker.open(STREAMS_MAX, address.getAddress());

      awaitAnswer(address);
      attacker.awaitEnd(STREAMS_MAX - STREAMS_PER_ADDRESS_MAX);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX) // where all of 127.0.0.0/8 is loopback
  void attackers_at_many_addresses_cannot_block_a_member() throws IOException {
    var address = startWithLongTimeout();
    try (var attacker = new SlowAttacker(address)) {
      for (int i = 0; i <= STREAMS_MAX / STREAMS_PER_ADDRESS_MAX; i++) {
        var local = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) (10 + i)});
        attacker.open(STREAMS_PER_ADDRESS_MAX, local);
      }

      awaitAnswer(address);
    }
  }

  private InetSocketAddress startWithLongTimeout() throws IOException {
    var options = GossipOptions.loopback().withStreamTimeout(GossipNodes.TIMEOUT.multipliedBy(4));
    return nodes
        .start("patient", 1, 0, settings -> settings.withOptions(options))
        .self()
        .gossipAddress();
  }

  private static void awaitAnswer(InetSocketAddress node) {
    var member = new StreamClient(new Ciphers(() -> Keyring.of(GossipNodes.KEY), "test"));
    var request = KeyCodec.encode(KeyOrder.of(KeyOrder.Verb.LIST, 0));
    await()
        .atMost(GossipNodes.TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(member.request(node, request, REPLY_TIMEOUT)).isNotEmpty());
  }

  static void assertEnd(Socket socket) {
    try {
      assertThat(endOf(new DataInputStream(socket.getInputStream()))).isEqualTo(-1);
    } catch (IOException e) {
      throw new AssertionError("expected an open socket", e);
    }
  }

  /*
   * Unread bytes make the kernel reset the connection, which also counts as the end.
   */
  static int endOf(DataInputStream in) {
    try {
      return in.read();
    } catch (SocketTimeoutException e) {
      throw new AssertionError("the stream is still open", e);
    } catch (IOException e) {
      return -1;
    }
  }

  /** Omits states and versions, which one late ack changes. */
  private List<Tuple> view() {
    return nodes.node("a").members().stream()
        .map(member -> tuple(member.id(), member.gossipAddress(), member.metadata()))
        .toList();
  }

  private void assertUnchanged(List<Tuple> before) {
    assertThat(view()).isEqualTo(before);
    nodes.awaitUp("a", "b");
    assertThat(nodes.node("a").stats().detection().ends()).isZero();
  }

  private long rejected(Rejection why) {
    return nodes.node("a").stats().rejected().getOrDefault(why, 0L);
  }

  static void assertNoReply(DatagramSocket socket) throws IOException {
    socket.setSoTimeout(REPLY_MILLIS);
    assertThatThrownBy(() -> socket.receive(new DatagramPacket(new byte[2_000], 2_000)))
        .isInstanceOf(SocketTimeoutException.class);
  }

  private static byte[] encrypted(String cluster) {
    return encryptor(GossipNodes.KEY, cluster).encrypt(ping());
  }

  static Encryptor encryptor(GossipKey key, String cluster) {
    return new Ciphers(() -> Keyring.of(key), cluster).datagramEncryptor();
  }

  private static Encryptor open() {
    return new Ciphers(Keyring::insecure, "test").datagramEncryptor();
  }

  private static byte[] ping() {
    return PacketCodec.encode(
        new Packet(ATTACKER, new Packet.Ping(1, new Packet.AnyNode()), List.of()));
  }

  private static byte[] shortened(byte[] bytes) {
    return Arrays.copyOf(bytes, bytes.length - 5);
  }

  private static byte[] changed(byte[] bytes) {
    bytes[bytes.length / 2 + 10] ^= 1;
    return bytes;
  }

  private static byte[] news(Rumor rumor) {
    return PacketCodec.encode(new Packet(ATTACKER, new Packet.RumorsOnly(), List.of(rumor)));
  }

  private static byte[] invalidVersion() {
    return news(new Rumor.Accused(ATTACKER, Long.MAX_VALUE, MemberState.DEAD, List.of()));
  }

  private static byte[] tooManyAccusers() {
    var many = new ArrayList<NodeName>();
    for (int i = 0; i < 100; i++) {
      many.add(new NodeName("n" + i));
    }
    return news(new Rumor.Accused(ATTACKER, 1, MemberState.SUSPECT, many));
  }

  private static byte[] oversizedMetadata() {
    var roles = new TreeSet<String>();
    for (int i = 0; i < 100; i++) {
      roles.add("a-rather-long-role-" + i);
    }
    return news(
        new Rumor.Told(
            new Member(
                ATTACKER,
                GossipNodes.loopback(9),
                MemberState.ALIVE,
                1,
                NodeMetadata.PLAIN.withRoles(roles))));
  }
}
