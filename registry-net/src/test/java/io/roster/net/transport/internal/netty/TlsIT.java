package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.options.LinkOptions;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.net.transport.ClientDialer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class TlsIT {

  /** Shared, because keys take a second each. */
  @TempDir static Path folder;

  private final List<LinkProbe> started = new ArrayList<>();
  private LinkProbe a;
  private LinkProbe b;

  @BeforeEach
  void start() throws IOException {
    a = start("a", options("a", Role.NODE));
    b = start("b", options("b", Role.NODE));
  }

  @AfterEach
  void both_nodes_still_talk() throws Exception {
    b.connect(a);
    assertThat(a.next()).isEqualTo("up b#1");
    assertThat(b.next()).isEqualTo("up a#1");
    b.send(a, "in secret " + "x".repeat(100_000));
    assertThat(a.next()).isEqualTo("b#1 says in secret " + "x".repeat(100_000));
    started.forEach(LinkProbe::close);
  }

  @Test
  void a_node_without_certificates_or_with_those_of_another_authority_gets_no_link()
      throws Exception {
    var plain = start("plain", LinkProbe.OPTIONS);
    var other =
        start("other", LinkProbe.OPTIONS.withCertificates(issue("elsewhere", "x", Role.NODE)));

    assertThat(refusal(plain)).contains("expected TLS with a certificate");
    assertThat(refusal(other))
        .contains("expected certificates of one authority at both ends")
        .contains("a certificate of another authority");
  }

  @Test
  void a_client_certificate_is_refused_as_a_node_even_with_the_cluster_secret() throws Exception {
    var impostor = start("impostor", options("shop", Role.CLIENT));

    assertThat(refusal(impostor)).contains("expected a node's certificate");
  }

  @Test
  void a_client_needs_a_certificate_and_no_cookie() throws Exception {
    var frames = new LinkedBlockingQueue<String>();
    a.transport.onClients(new RecordingClients(frames));
    var certificates = issue("ours", "shop", Role.CLIENT);

    assertThat(dial(LinkOptions.of("test", certificates))).isEqualTo("connected to a#1");
    assertThat(dial(LinkProbe.OPTIONS)).startsWith("refused: expected TLS with a certificate");
    var stranger = issue("elsewhere", "shop", Role.CLIENT);
    assertThat(dial(LinkOptions.of("test", stranger)))
        .startsWith("refused: expected certificates of one authority");
  }

  @Test
  void dialling_a_plain_node_with_tls_reports_the_mismatch() throws Exception {
    var plain = start("plain", LinkProbe.OPTIONS);

    assertThat(refusal(a, plain)).contains("expected TLS, got: a node without certificates");
  }

  @Test
  void idle_connections_do_not_lock_out_nodes() throws Exception {
    var idle = new ArrayList<Socket>();
    for (int i = 0; i < 1_000; i++) {
      var socket = new Socket();
      socket.connect(a.transport.localAddress());
      idle.add(socket);
    }

    both_nodes_still_talk();

    for (Socket socket : idle) {
      socket.close();
    }
    start();
  }

  private static LinkOptions options(String name, Role role) throws IOException {
    return LinkProbe.OPTIONS.withCertificates(issue("ours", name, role));
  }

  private static Certificates issue(String authority, String name, Role role) throws IOException {
    var target = folder.resolve(authority + "-" + name + "-" + role);
    if (!Files.exists(target)) {
      CertificateAuthority.in(folder.resolve(authority)).issue(name, role, target);
    }
    return Certificates.in(target);
  }

  private LinkProbe start(String name, LinkOptions options) throws IOException {
    var probe = LinkProbe.start(name, 1, options);
    started.add(probe);
    return probe;
  }

  /** The reason that {@code from} gets when it dials node a. */
  private String refusal(LinkProbe from) {
    return refusal(from, a);
  }

  private static String refusal(LinkProbe from, LinkProbe to) {
    from.connect(to);
    await().until(() -> from.transport.problems().containsKey(to.id().name()));
    var reasons = from.transport.problems();
    from.transport.forget(to.id());
    assertThat(from.events).isEmpty();
    return String.valueOf(reasons.get(to.id().name()));
  }

  private String dial(LinkOptions options) throws InterruptedException {
    BlockingQueue<String> outcome = new LinkedBlockingQueue<>();
    try (var dialer = new NettyClientDialer("shop", options)) {
      dialer.dial(
          a.transport.localAddress(),
          new ClientDialer.Listener() {
            @Override
            public void onOpen(ClientDialer.NodeConnection line) {
              outcome.add("connected to " + line.node());
            }

            @Override
            public void onFrame(com.google.protobuf.ByteString payload) {}

            @Override
            public void onClosed(String reason) {}

            @Override
            public void onFailed(boolean refused, String reason) {
              outcome.add((refused ? "refused: " : "failed: ") + reason);
            }
          });
      return String.valueOf(outcome.poll(20, TimeUnit.SECONDS));
    }
  }
}
