package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.timeout.ReadTimeoutException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.crypto.Rejection;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultsTest {

  private final GossipCounters counters = new GossipCounters();
  private final Ciphers ciphers = new Ciphers(() -> Keyring.of(GossipNodes.KEY), "test");
  private final EmbeddedChannel port =
      new EmbeddedChannel(
          new DatagramPort(
              ciphers.datagramEncryptor(),
              ciphers.datagramDecryptor(16),
              Outbound.NETWORK,
              counters,
              (_, _) -> {
                throw new IllegalStateException("a fault");
              }));

  @Test
  void network_errors_are_external() {
    assertThat(
            List.of(
                new SocketException("Connection reset"),
                new ClosedChannelException(),
                ReadTimeoutException.INSTANCE,
                new CorruptedFrameException("negative length"),
                new TooLongFrameException()))
        .allMatch(SocketErrors::isExternal);
  }

  @Test
  void bugs_are_not_external() {
    assertThat(
            List.of(
                new IllegalStateException(), new NullPointerException(), new OutOfMemoryError()))
        .noneMatch(SocketErrors::isExternal);
  }

  @Test
  void a_fault_of_this_node_is_not_counted_as_a_malformed_datagram() {
    var from = new NodeId(new NodeName("a"), 1);
    byte[] packet = PacketCodec.encode(new Packet(from, new Packet.RumorsOnly(), List.of()));
    byte[] encrypted = ciphers.datagramEncryptor().encrypt(packet);

    port.writeInbound(
        new DatagramPacket(
            Unpooled.wrappedBuffer(encrypted), GossipNodes.loopback(1), GossipNodes.loopback(2)));

    assertThat(counters.datagramsReceived.sum()).isEqualTo(1);
    assertThat(counters.rejected()).containsEntry(Rejection.MALFORMED, 0L);
  }

  @Test
  void an_icmp_error_is_counted_and_leaves_the_port_open() {
    port.pipeline().fireExceptionCaught(new PortUnreachableException());

    assertThat(counters.rejected()).containsEntry(Rejection.MALFORMED, 1L);
    assertThat(port.isOpen()).isTrue();
  }
}
