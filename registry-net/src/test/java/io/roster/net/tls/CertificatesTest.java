package io.roster.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.tls.CertificateAuthority.Role;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class CertificatesTest {

  @TempDir Path folder;
  private CertificateAuthority authority;

  @BeforeEach
  void createAuthority() throws IOException {
    authority = CertificateAuthority.in(folder.resolve("authority"));
  }

  @Test
  void issuing_never_writes_to_the_key_store_of_the_authority() throws Exception {
    var store = folder.resolve("authority/authority.p12");
    var before = FileTime.fromMillis(0);
    Files.setLastModifiedTime(store, before);

    issued("a", Role.NODE);

    assertThat(Files.getLastModifiedTime(store)).isEqualTo(before);
    assertThat(folder.resolve("authority").toFile().list()).containsExactly("authority.p12");
  }

  @Test
  void handshakes_go_on_while_a_reload_is_blocked() throws Exception {
    var server = issued("a", Role.NODE);
    var before = server.context();

    synchronized (server) { // as a thread does while it reads the files
      server.reload.runWithin(Duration.ofMillis(1));
      assertThat(server.context()).isSameAs(before);
      shakeHands(issued("b", Role.NODE).clientEngine(), server.serverEngine());
    }
  }

  @Test
  void nodes_of_one_authority_accept_each_other() throws Exception {
    var server = issued("a", Role.NODE).serverEngine();
    var client = issued("b", Role.NODE).clientEngine();

    shakeHands(client, server);

    assertThat(Certificates.isNode(server.getSession())).isTrue();
    assertThat(Certificates.isNode(client.getSession())).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"roster-0.shop, '[[2, roster-0.shop]]'", "a_b, null", "a..b, null", "10.0.0.1, null"})
  void a_node_name_that_is_a_host_name_is_also_an_alternative_name(String name, String expected)
      throws Exception {
    issued(name, Role.NODE);

    try (var file = Files.newInputStream(folder.resolve(name).resolve(Certificates.CERTIFICATE))) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
      assertThat(String.valueOf(certificate.getSubjectAlternativeNames())).isEqualTo(expected);
    }
  }

  @Test
  void a_client_certificate_is_not_a_node_certificate() throws Exception {
    var server = issued("a", Role.NODE).serverEngine();

    shakeHands(issued("shop", Role.CLIENT).clientEngine(), server);

    assertThat(Certificates.isNode(server.getSession())).isFalse();
  }

  @Test
  void a_client_cannot_serve_other_clients_in_place_of_a_node() throws Exception {
    var impostor = issued("shop", Role.CLIENT).serverEngine();
    var client = issued("till", Role.CLIENT).clientEngine();

    assertThatThrownBy(() -> shakeHands(client, impostor)).isInstanceOf(SSLException.class);
  }

  @Test
  void a_certificate_of_another_authority_is_refused() throws Exception {
    var other = CertificateAuthority.in(folder.resolve("other"));
    other.issue("b", Role.NODE, folder.resolve("stranger"));
    var stranger = Certificates.in(folder.resolve("stranger"));
    var server = issued("a", Role.NODE);

    assertThatThrownBy(() -> shakeHands(stranger.clientEngine(), server.serverEngine()))
        .isInstanceOf(SSLException.class);
  }

  @Test
  void a_node_rejects_its_own_certificate_if_expired_or_for_clients() throws Exception {
    issued("a", Role.NODE).requireNode();

    assertThatThrownBy(issued("shop", Role.CLIENT)::requireNode)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("shop/tls.crt, got: a client's");
    authority.issue("old", Role.NODE, 400, folder.resolve("old"));
    assertThatThrownBy(Certificates.in(folder.resolve("old"))::requireNode)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected a certificate that is valid now");
  }

  @Test
  void a_node_certificate_must_chain_to_the_configured_authority() throws Exception {
    var other = CertificateAuthority.in(folder.resolve("other"));
    other.issue("b", Role.NODE, folder.resolve("b"));
    issued("a", Role.NODE);
    Files.copy(
        folder.resolve("b/ca.crt"),
        folder.resolve("a/ca.crt"),
        java.nio.file.StandardCopyOption.REPLACE_EXISTING);

    assertThatThrownBy(Certificates.in(folder.resolve("a"))::requireNode)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("of an authority in ca.crt");
  }

  @Test
  void changed_files_apply_from_the_next_handshake() throws Exception {
    var server = issued("a", Role.NODE);
    var client = issued("b", Role.NODE);
    var other = CertificateAuthority.in(folder.resolve("other"));

    other.issue("a", Role.NODE, folder.resolve("a"));

    assertThatThrownBy(() -> shakeHands(client.clientEngine(), server.serverEngine()))
        .isInstanceOf(SSLException.class);
    other.issue("b", Role.NODE, folder.resolve("b"));
    shakeHands(client.clientEngine(), server.serverEngine());
  }

  @Test
  void mismatched_files_leave_the_previous_ones_in_use() throws Exception {
    var server = issued("a", Role.NODE);
    var client = issued("b", Role.NODE);

    Files.copy(
        folder.resolve("b/tls.key"),
        folder.resolve("a/tls.key"),
        java.nio.file.StandardCopyOption.REPLACE_EXISTING);

    shakeHands(client.clientEngine(), server.serverEngine());
    assertThatThrownBy(() -> Certificates.in(folder.resolve("a")))
        .hasMessageContaining("expected the key of the certificate");
  }

  @Test
  void the_certificate_of_a_client_does_not_replace_that_of_a_running_node() throws Exception {
    var server = issued("a", Role.NODE);
    var client = issued("b", Role.NODE);

    authority.issue("a", Role.CLIENT, folder.resolve("a"));

    shakeHands(client.clientEngine(), server.serverEngine());
    assertThat(server.isNode()).isTrue();
  }

  @Test
  void sessions_cannot_be_resumed() throws Exception {
    var server = issued("a", Role.NODE).serverEngine();

    int afterwards = shakeHands(issued("b", Role.NODE).clientEngine(), server);

    assertThat(afterwards).as("bytes of a session ticket").isZero();
  }

  @Test
  void a_missing_folder_is_named() {
    assertThatThrownBy(() -> Certificates.in(folder.resolve("nowhere")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected tls.crt, tls.key and ca.crt in the folder")
        .hasMessageContaining("nowhere");
  }

  private Certificates issued(String name, Role role) throws IOException {
    authority.issue(name, role, folder.resolve(name));
    return Certificates.in(folder.resolve(name));
  }

  /** Returns how many bytes the server sends after the handshake. */
  private static int shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
    var toServer = ByteBuffer.allocate(64 << 10);
    var toClient = ByteBuffer.allocate(64 << 10);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; i < 100 && !(isDone(client) && isDone(server)); i++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
    assertThat(isDone(client) && isDone(server)).isTrue();
    int before = toClient.position();
    server.wrap(ByteBuffer.allocate(0), toClient);
    return toClient.position() - before - emptyRecordBytes(toClient, before);
  }

  /* An empty application record is what the wrap above writes when there is no ticket. */
  private static int emptyRecordBytes(ByteBuffer out, int from) {
    int length = out.position() == from ? 0 : 5 + out.getShort(from + 3);
    return length < 32 ? length : 0;
  }

  private static boolean isDone(SSLEngine engine) {
    return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }

  static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    switch (engine.getHandshakeStatus()) {
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
        in.flip();
        engine.unwrap(in, ByteBuffer.allocate(64 << 10));
        in.compact();
      }
      case NOT_HANDSHAKING, FINISHED -> {}
    }
  }
}
