package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the cluster's secret and without a certificate that the others accept. */
@Timeout(180)
@Tag("slow")
class RefusedNodeIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ClusterSecurity SECRET =
      ClusterSecurity.of(new Secret("a secret for the tests of refusals"));

  @TempDir private Path folder;

  private final List<RosterNode> nodes = new ArrayList<>();
  private RosterNode a;

  @BeforeEach
  void start() throws Exception {
    a = start("a", SECRET.withCertificates(issue("ours", "a", Role.NODE)));
    var b = start("b", SECRET.withCertificates(issue("ours", "b", Role.NODE)), seed());
    for (var node : List.of(a, b)) {
      assertThat(node.awaitReady(TIMEOUT)).as(node.view().readiness().failing()).isTrue();
    }
  }

  @AfterEach
  void stop() {
    nodes.reversed().forEach(RosterNode::close);
  }

  @Test
  void a_node_without_a_certificate_leaves_and_the_others_are_ready_again() throws Exception {
    assertLeaves(start("c", SECRET, seed()), "expected TLS");
  }

  @Test
  void a_node_of_another_authority_leaves_and_the_others_are_ready_again() throws Exception {
    var elsewhere = SECRET.withCertificates(issue("elsewhere", "c", Role.NODE));

    assertLeaves(start("c", elsewhere, seed()), "expected certificates of one authority");
  }

  @Test
  void a_node_with_a_clients_certificate_does_not_start() throws Exception {
    var client = SECRET.withCertificates(issue("ours", "shop", Role.CLIENT));

    assertThatThrownBy(() -> start("c", client, seed()))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("got: a client's");
    assertThat(a.membership().members()).hasSize(2);
  }

  private void assertLeaves(RosterNode refused, String reason) throws Exception {
    assertThat(refused.refused().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).contains(reason);
    assertThat(refused.awaitReady(TIMEOUT)).isFalse();
    for (var node : nodes.subList(0, 2)) {
      await().atMost(TIMEOUT).until(() -> node.view().readiness().ready());
      assertThat(node.refused()).isNotDone();
    }
  }

  private RosterNode start(String name, ClusterSecurity security, HostPort... seeds)
      throws NodeStartException {
    var options = NodeOptions.loopback(name, seeds);
    var node = RosterNode.builder(options.withSecurity(security)).start();
    nodes.add(node);
    return node;
  }

  private HostPort seed() {
    return HostPort.of(a.gossipAddress());
  }

  private Certificates issue(String authority, String name, Role role) throws IOException {
    var target = folder.resolve(name);
    CertificateAuthority.in(folder.resolve(authority)).issue(name, role, target);
    return Certificates.in(target);
  }
}
