package io.roster.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.tls.CertificateAuthority.Role;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the descriptions of real JDK handshake failures. */
class TlsFailureTest {

  @TempDir private Path folder;
  private CertificateAuthority authority;
  private Certificates node;

  @BeforeEach
  void createNode() throws IOException {
    authority = CertificateAuthority.in(folder.resolve("authority"));
    authority.issue("a", Role.NODE, folder.resolve("a"));
    node = Certificates.in(folder.resolve("a"));
  }

  @Test
  void an_expired_certificate() throws Exception {
    authority.issue("old", Role.NODE, 400, folder.resolve("old"));

    assertThat(refusal(Certificates.in(folder.resolve("old")).clientEngine()))
        .isEqualTo("a certificate that has expired");
  }

  @Test
  void a_certificate_of_another_authority() throws Exception {
    var stranger = folder.resolve("stranger");
    CertificateAuthority.in(folder.resolve("other")).issue("b", Role.NODE, stranger);

    assertThat(refusal(Certificates.in(stranger).clientEngine()))
        .isEqualTo("the alert certificate_unknown");
    Files.copy(
        folder.resolve("a/ca.crt"),
        stranger.resolve("ca.crt"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(refusal(Certificates.in(stranger).clientEngine()))
        .isEqualTo("a certificate of another authority");
  }

  @Test
  void no_certificate() throws Exception {
    var trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry(
        "authority", PemFiles.certificates(folder.resolve("a/ca.crt")).getFirst());
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    var context = SSLContext.getInstance("TLSv1.3");
    context.init(null, trust.getTrustManagers(), null);
    var client = context.createSSLEngine();
    client.setUseClientMode(true);

    assertThat(refusal(client)).isEqualTo("no certificate");
  }

  /** Why the node refuses {@code client}. */
  private String refusal(SSLEngine client) throws SSLException {
    var server = node.serverEngine();
    var toServer = ByteBuffer.allocate(64 << 10);
    var toClient = ByteBuffer.allocate(64 << 10);
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; i < 100; i++) {
      try {
        CertificatesTest.step(client, toClient, toServer);
      } catch (SSLException e) {
        // Its next step is an alert to the server.
      }
      try {
        CertificatesTest.step(server, toServer, toClient);
      } catch (SSLException e) {
        return TlsFailure.text(e);
      }
    }
    throw new AssertionError("expected a refusal, got: none");
  }
}
