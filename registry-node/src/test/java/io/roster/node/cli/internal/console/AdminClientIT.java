package io.roster.node.cli.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.Certificates;
import io.roster.node.admin.AdminServer;
import io.roster.node.admin.RouteTable;
import io.roster.node.cli.Main;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class AdminClientIT {

  @TempDir private static Path folder;
  private static AdminServer encrypted;
  private static AdminServer plain;

  @BeforeAll
  static void start() throws IOException {
    issue("ours", CertificateAuthority.Role.NODE, "node");
    issue("ours", CertificateAuthority.Role.CLIENT, "operator");
    issue("theirs", CertificateAuthority.Role.CLIENT, "stranger");
    var security = ClusterSecurity.of(new Secret("known to nodes alone"));
    encrypted = server(security.withCertificates(Certificates.in(folder.resolve("node"))));
    plain = server(security.withoutEncryption());
  }

  @AfterAll
  static void stop() {
    encrypted.close();
    plain.close();
  }

  @Test
  void a_command_finds_the_token_and_trusts_the_authority_of_its_folder() {
    assertThat(names("https://", encrypted, "operator")).startsWith("name");
    assertThat(names("http://", encrypted, "operator")).startsWith("name");
    assertThat(names("", plain, "operator")).startsWith("name");
  }

  @Test
  void the_token_is_not_sent_to_a_node_of_another_authority() {
    assertThat(names("https://", encrypted, "stranger"))
        .contains("expected a certificate of the cluster's authority from https://127.0.0.1:");
  }

  @Test
  void https_to_a_plain_port_suggests_http() {
    assertThat(names("https://", plain, "operator"))
        .contains("expected TLS at https://127.0.0.1:", "(try http://127.0.0.1:");
  }

  private static String names(String scheme, AdminServer node, String certificates) {
    var out = new StringWriter();
    var writer = new PrintWriter(out);
    Main.run(
        writer,
        writer,
        "names",
        "--admin",
        scheme + "127.0.0.1:" + node.port(),
        "--certs",
        folder.resolve(certificates).toString());
    return out.toString();
  }

  private static void issue(String authority, CertificateAuthority.Role role, String name)
      throws IOException {
    CertificateAuthority.in(folder.resolve(authority)).issue(name, role, folder.resolve(name));
  }

  private static AdminServer server(ClusterSecurity security) throws IOException {
    var options = NodeOptions.loopback("a");

    var routes = new RouteTable();
    routes.get("/names", _ -> List.of());
    return AdminServer.start(
        options.withSecurity(security).withAdmin(InetAddress.getByName("0.0.0.0"), 0), routes);
  }
}
