package io.roster.node.hazelcast.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.node.hazelcast.port.Protection.Issued;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MemberHandshakeIT {

  private final ServerSocketChannel port = open();
  private final CompletableFuture<Optional<TlsSession>> accepted = new CompletableFuture<>();
  private SocketChannel peer;

  private static ServerSocketChannel open() {
    try {
      return ServerSocketChannel.open()
          .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @BeforeEach
  void connect() throws IOException {
    peer = SocketChannel.open(port.getLocalAddress());
  }

  @AfterEach
  void close() throws IOException {
    peer.close();
    port.close();
  }

  private void accept(MemberSecurity security) {
    Thread.ofVirtual()
        .start(
            () -> {
              try (var socket = port.accept()) {
                accepted.complete(new MemberHandshake(security).accept(socket.socket()));
              } catch (IOException e) {
                accepted.completeExceptionally(e);
              }
            });
  }

  private Throwable dialRefused(MemberSecurity security) {
    return catchThrowable(
        () -> {
          try (var socket = peer.socket()) {
            new MemberHandshake(security).dial(socket);
          }
        });
  }

  private Throwable acceptRefused() {
    return accepted.handle((_, refusal) -> refusal).join();
  }

  @ParameterizedTest
  @EnumSource
  void members_of_one_cluster_accept_each_other(Protection protection) throws IOException {
    accept(protection.security());

    var tls = new MemberHandshake(protection.security()).dial(peer.socket());

    assertThat(tls.isPresent()).isEqualTo(protection == Protection.CERTIFICATES);
    assertThat(accepted.join().isPresent()).isEqualTo(protection == Protection.CERTIFICATES);
  }

  @ParameterizedTest
  @EnumSource
  void a_wrong_secret_is_refused_and_both_ends_learn_why(Protection protection) {
    accept(protection.security());

    var reason = "expected the secret of this cluster, got: another one";
    assertThat(dialRefused(protection.withWrongSecret())).hasMessage(reason);
    assertThat(acceptRefused()).hasMessage(reason);
  }

  @Test
  void a_certificate_of_another_authority_is_refused() {
    accept(Protection.CERTIFICATES.security());

    assertThat(dialRefused(Protection.with(Issued.FOREIGN_NODE)))
        .isInstanceOf(PeerRefusedException.class)
        .hasMessageStartingWith("TLS: ");
    assertThat(acceptRefused())
        .isInstanceOf(PeerRefusedException.class)
        .hasMessageStartingWith("TLS: ");
  }

  @Test
  void a_certificate_of_a_client_is_refused() {
    accept(Protection.CERTIFICATES.security());

    var reason = "expected the certificate of a node, got: one of a client";
    assertThat(dialRefused(Protection.with(Issued.CLIENT))).hasMessage(reason);
    assertThat(acceptRefused()).hasMessage(reason);
  }

  @Test
  void a_record_that_is_too_long_ends_the_handshake_at_once() throws IOException {
    accept(Protection.CERTIFICATES.security());

    var record = ByteBuffer.allocate(17_005).put(new byte[] {22, 3, 3}).putShort((short) 17_000);
    peer.write(record.rewind());

    assertThat(acceptRefused()).hasMessageStartingWith("expected TLS records of the usual size");
  }

  @Test
  void a_node_without_certificates_learns_that_it_needs_them() {
    accept(Protection.CERTIFICATES.security());

    assertThat(dialRefused(Protection.SECRET_ONLY.security()))
        .hasMessage("expected TLS, got: a node without certificates");
  }

  @Test
  void a_node_with_certificates_learns_that_the_other_has_none() {
    var withCertificates = Protection.CERTIFICATES.security(); // slow on first use
    accept(Protection.SECRET_ONLY.security());

    assertThat(dialRefused(withCertificates))
        .hasMessage("expected no TLS, because this node has no certificates");
  }

  @Test
  void a_tls_handshake_that_stops_halfway_ends() throws IOException {
    accept(Protection.CERTIFICATES.security());

    // A record header that announces 256 bytes.
    peer.socket().getOutputStream().write(new byte[] {22, 3, 3, 1, 0});

    assertThat(acceptRefused()).hasMessage("expected the handshake within 5 s");
  }
}
