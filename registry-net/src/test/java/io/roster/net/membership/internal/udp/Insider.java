package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Decryptor;
import io.roster.net.membership.internal.crypto.Encryptor;
import io.roster.net.membership.internal.crypto.Envelope;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.wire.MalformedGossip;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One end of a gossip stream that holds the key and can send anything. */
final class Insider implements AutoCloseable {

  static final NodeId SELF = new NodeId(new NodeName("insider"), 1);

  /** The longest message that fits a frame. */
  static final int MESSAGE_MAX = (16 << 20) - 4 - Envelope.HEADER - Envelope.TAG;

  private static final Ciphers CIPHERS = new Ciphers(() -> Keyring.of(GossipNodes.KEY), "test");

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final Encryptor encryptor;
  private final Decryptor decryptor;
  private final ScheduledExecutorService trickle = Executors.newSingleThreadScheduledExecutor();

  private Insider(Socket socket, byte[] challenge, boolean opened) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(socket.getInputStream());
    this.out = new DataOutputStream(socket.getOutputStream());
    this.encryptor = CIPHERS.streamEncryptor(challenge, opened);
    this.decryptor = CIPHERS.streamDecryptor(challenge, !opened);
    socket.setSoTimeout((int) GossipNodes.TIMEOUT.toMillis());
  }

  static Insider opening(InetSocketAddress node) throws IOException {
    var socket = new Socket(node.getAddress(), node.getPort());
    return new Insider(socket, readFrame(new DataInputStream(socket.getInputStream())), true);
  }

  /** Makes a node open a stream, by pinging it under an unknown name. */
  static Insider openedBy(InetSocketAddress node) throws IOException {
    while (true) {
      try (var server = new ServerSocket(0, 1, node.getAddress());
          var datagrams = new DatagramSocket(server.getLocalSocketAddress())) {
        server.setSoTimeout((int) GossipNodes.TIMEOUT.toMillis());
        byte[] ping =
            PacketCodec.encode(
                new Packet(SELF, new Packet.Ping(1, new Packet.AnyNode()), List.of()));
        byte[] encrypted = CIPHERS.datagramEncryptor().encrypt(ping);
        datagrams.send(new DatagramPacket(encrypted, encrypted.length, node));
        byte[] challenge = CIPHERS.challenge();
        var insider = new Insider(server.accept(), challenge, false);
        insider.write(challenge);
        return insider;
      } catch (BindException e) {
        // The UDP port is in use; try another.
      }
    }
  }

  void send(StreamMessage message) throws IOException {
    send(StreamCodec.encode(message));
  }

  void send(byte[] message) throws IOException {
    write(encryptor.encrypt(message));
  }

  /** Sends both in one TCP segment. */
  void sendBoth(byte[] first, byte[] second) throws IOException {
    byte[] one = encryptor.encrypt(first);
    byte[] other = encryptor.encrypt(second);
    sendRaw(
        ByteBuffer.allocate(8 + one.length + other.length)
            .putInt(one.length)
            .put(one)
            .putInt(other.length)
            .put(other)
            .array());
  }

  void sendRaw(byte... bytes) throws IOException {
    out.write(bytes);
    out.flush();
  }

  /** Sends one byte per interval until closed. */
  void trickle(Duration interval) {
    var _ =
        trickle.scheduleAtFixedRate(
            () -> {
              try {
                out.write(0);
              } catch (IOException e) {
                // The node has closed the stream.
              }
            },
            0,
            interval.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  StreamMessage receive() throws IOException {
    if (!(decryptor.decrypt(readFrame(in)) instanceof Decryptor.Message(byte[] message))) {
      throw new IOException("expected a sealed message");
    }
    try {
      return StreamCodec.decode(message);
    } catch (MalformedGossip e) {
      throw new IOException(e);
    }
  }

  /** Waits until the node closes the stream without sending more. */
  void assertEnd() {
    assertThat(HostileInputIT.endOf(in)).isEqualTo(-1);
  }

  @Override
  public void close() throws IOException {
    trickle.shutdownNow();
    socket.close();
  }

  private void write(byte[] frame) throws IOException {
    out.writeInt(frame.length);
    out.write(frame);
    out.flush();
  }

  private static byte[] readFrame(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }
}
