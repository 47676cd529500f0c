package io.roster.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.Certificates;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import io.roster.node.http.internal.HttpSocket;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Attacks an admin port that has a token and certificates. */
@Timeout(60)
class AdminAttackIT {

  private static final int IDLE = HttpSocket.UNTRUSTED_MAX + 500;

  /** No bytes, a partial request and a partial TLS handshake. */
  private static final byte[][] BEGINNINGS = {{}, {'G', 'E'}, {22, 3, 1}};

  @TempDir private static Path folder;
  private static Certificates certificates;
  private AdminServer server;

  @BeforeAll
  static void issue() throws IOException {
    issueAnother();
    certificates = Certificates.in(folder.resolve("a"));
  }

  @BeforeEach
  void start() throws IOException {
    var everywhere = InetAddress.getByName("0.0.0.0");
    var options = NodeOptions.loopback("a");

    var routes = new RouteTable();
    StandardRoutes.install(routes, new FixedNodeView(), _ -> Optional.empty(), Optional::empty);
    routes.post("/echo", AdminRoutes.Request::body);
    var security =
        ClusterSecurity.of(new Secret("known to nodes alone")).withCertificates(certificates);
    server =
        AdminServer.start(
            options.withSecurity(security).withAdmin(everywhere, 0).withAdminToken("right"),
            routes);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void the_port_accepts_https_and_local_http() throws IOException {
    try (var tls = tls()) {
      assertThat(ask(tls, get("/members", "Authorization: Bearer right"))).contains("200 OK");
      assertThat(tls.getSession().getProtocol()).isEqualTo("TLSv1.3");
    }
    assertThat(ask(get("/members", "Authorization: Bearer right"))).contains("200 OK");
  }

  @Test
  void a_changed_certificate_is_used_for_the_next_connection() throws IOException {
    var before = serial();

    issueAnother();

    assertThat(serial()).isNotEqualTo(before);
  }

  @Test
  void only_health_and_the_empty_page_need_no_token() throws IOException {
    for (var header :
        new String[] {"X: y", "Authorization: Bearer wrong", "Authorization: right"}) {
      assertThat(ask(get("/members", header))).contains("401").doesNotContain("right\"");
      assertThat(ask(get("/nothing", header))).contains("401");
      assertThat(ask(get("/health/../members", header))).doesNotContain("200 OK");
      assertThat(ask(get("//members", header))).doesNotContain("200 OK");
      assertThat(ask(get("/health/ready", header))).contains("200 OK");
    }
  }

  @Test
  void a_page_of_another_origin_is_refused_even_with_the_token() throws IOException {
    assertThat(ask(get("/members", "Authorization: Bearer right\r\nOrigin: https://evil.example")))
        .contains("403");
    assertThat(ask(get("/members", "Authorization: Bearer right\r\nOrigin: https://localhost")))
        .contains("200 OK");
  }

  @Test
  void trace_does_not_echo_headers() throws IOException {
    assertThat(ask("TRACE / HTTP/1.1\r\nHost: a\r\nX-Secret: seen\r\nConnection: close\r\n\r\n"))
        .doesNotContain("200 OK")
        .doesNotContain("seen");
  }

  @Test
  void a_content_length_of_two_gigabytes_is_refused_without_reading() throws IOException {
    var length = "\r\nContent-Length: 2147483648\r\n\r\n";

    assertThat(ask("POST /echo HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer right" + length))
        .contains("413");
    assertThat(ask("GET /health/ready HTTP/1.1\r\nHost: a" + length)).contains("413");
  }

  @Test
  void the_body_of_a_health_check_is_not_waited_for() throws IOException {
    assertThat(
            ask(
                "GET /health/ready HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
                    + "Content-Length: 1000000\r\n\r\n"))
        .contains("200 OK");
  }

  @Test
  void an_endless_header_is_refused() throws IOException {
    assertThat(ask(get("/", "X: " + "x".repeat(1 << 16)))).contains("431");
  }

  @Test
  void idle_connections_are_evicted_and_do_not_block_new_ones() throws IOException {
    var idle = new ArrayDeque<Socket>();
    try {
      for (int i = 0; i < IDLE; i++) {
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        idle.add(socket);
        socket.getOutputStream().write(BEGINNINGS[i % BEGINNINGS.length]);
      }

      assertThat(ask(get("/health/ready", "X: y"))).contains("200 OK");
      try (var tls = tls()) {
        assertThat(ask(tls, get("/health/ready", "X: y"))).contains("200 OK");
      }
      for (int i = 0; i < IDLE - HttpSocket.UNTRUSTED_MAX - 256; i++) {
        assertThat(isClosed(idle.remove())).isTrue();
      }
    } finally {
      for (var socket : idle) {
        socket.close();
      }
    }
  }

  private static void issueAnother() throws IOException {
    CertificateAuthority.in(folder.resolve("ca"))
        .issue("a", CertificateAuthority.Role.NODE, folder.resolve("a"));
  }

  private BigInteger serial() throws IOException {
    try (var tls = tls()) {
      return ((X509Certificate) tls.getSession().getPeerCertificates()[0]).getSerialNumber();
    }
  }

  private SSLSocket tls() throws IOException {
    return (SSLSocket)
        certificates
            .context()
            .getSocketFactory()
            .createSocket(InetAddress.getLoopbackAddress(), server.port());
  }

  /* Waits for the end of the stream; the test's timeout is the limit. */
  private static boolean isClosed(Socket socket) throws IOException {
    try (socket) {
      return socket.getInputStream().read() < 0;
    } catch (SocketException e) {
      return true;
    }
  }

  private static String get(String path, String headers) {
    return "GET "
        + path
        + " HTTP/1.1\r\nHost: localhost\r\n"
        + headers
        + "\r\nConnection: close\r\n\r\n";
  }

  private String ask(String request) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      return ask(socket, request);
    }
  }

  private static String ask(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
