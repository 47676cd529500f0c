package io.roster.testkit.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.gson.Gson;
import io.roster.node.admin.NodeView;
import io.roster.node.cli.Main;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs nodes, commands and clients in namespaces, so the machine's interfaces do not matter. */
@Requires(Requirement.NETNS)
@Timeout(900)
@Tag("slow")
class RealNetworksIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // each test opens its own
  private NetnsNetwork network;

  /** Each host has its own home folder, because nodes keep their admin tokens there. */
  private final Map<Integer, JvmCluster> jvms = new HashMap<>();

  private Path secret;
  private Path clientSecret;
  private Path hostsFile;

  @BeforeEach
  void open() throws IOException {
    secret = SecretFile.create(folder, "secret").path();
    clientSecret = SecretFile.create(folder, "client-secret").path();
    hostsFile = Files.writeString(folder.resolve("hosts"), "fd77::1 a.test\n127.0.1.1 debian\n");
  }

  @AfterEach
  void close() {
    jvms.values().forEach(JvmCluster::close);
    if (network != null) {
      network.close();
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"debian, 127.0.1.1, false", "::1, [::1], true"})
  void a_cluster_runs_on_any_loopback_address(String bind, String host, boolean isIpv6)
      throws Exception {
    network = NetnsNetwork.open(1, isIpv6);

    var a = node("a", 1, "--unencrypted --bind=" + bind);
    var b =
        node("b", 1, "--unencrypted --bind=%s --port=7002 --seeds=%s:7001".formatted(bind, host));

    assertThat(ready(a).arbiter()).hasToString(host + ":7301");
    assertThat(ready(b).arbiter()).hasToString(host + ":7302");
    awaitMembers(1, "", 2);
    assertThat(dialAll(1, host + ":7101", 2))
        .containsExactlyInAnyOrder(host + ":7101", host + ":7102");
  }

  @Test
  void a_cluster_with_tls_runs_on_hosts_without_ipv4() throws Exception {
    network = NetnsNetwork.open(3, true);
    var certs = folder.resolve("certs");
    var nowhere = new PrintWriter(Writer.nullWriter());
    assertThat(Main.run(nowhere, nowhere, "certs", "n", "--dir=" + certs)).isZero();
    var tls = "--certs=%s --token-file=%s ".formatted(certs.resolve("n"), clientSecret);

    var a = node("a", 1, tls + "--bind=[FD77:0:0::0001%e0] --admin-bind=fd77::1%e0");
    var b = node("b", 2, tls + "--bind=:: --admin-bind=:: --seeds=a.test:7001");
    // As in the manifests for Kubernetes.
    var c =
        node(
            "c",
            3,
            tls
                + "--bind=0.0.0.0 --advertise=fd77::3 --admin-bind=0.0.0.0 --seeds=[fd77::1%e0]:7001");

    assertThat(List.of(ready(a), ready(b), ready(c)))
        .map(node -> node.link().toString())
        .containsExactly("[fd77::1]:7101", "[fd77::2]:7101", "[fd77::3]:7101");
    awaitMembers(2, "", 3);
    awaitMembers(2, tls + "--admin=[fd77::3]:7201", 3);
    awaitMembers(2, tls + "--admin=https://[fd77::1%e0]:7201/", 3);
  }

  @Test
  void nodes_behind_nat_form_a_cluster_serve_clients_and_heal_a_split() throws Exception {
    network = NetnsNetwork.open(5);
    putBehindNat(1, 3, 7001);
    putBehindNat(2, 4, 8001);
    var both = "--unencrypted --bind=0.0.0.0 --seeds=10.77.0.1:7001,10.77.0.2:8001";

    var a = node("a", 3, both + " --advertise=10.77.0.1");
    var b = node("b", 4, both + " --advertise=10.77.0.2:8001");

    assertThat(ready(a).arbiter()).hasToString("10.77.0.1:7301");
    assertThat(ready(b).arbiter()).hasToString("10.77.0.2:8301");
    awaitMembers(3, "", 2);
    assertThat(dialAll(5, "10.77.0.1:7101", 2))
        .containsExactlyInAnyOrder("10.77.0.1:7101", "10.77.0.2:8101");

    network.split(List.of(List.of(1), List.of(2)));
    awaitMembers(3, "", 1);
    awaitMembers(4, "", 1);
    network.heal();

    awaitMembers(4, "", 2);
  }

  @Test
  void a_host_with_docker_advertises_the_address_that_reaches_the_seeds_or_lists_the_candidates()
      throws Exception {
    network = NetnsNetwork.open(2);
    addInterface(1, "docker0", "172.17.0.1/16");
    addInterface(2, "e1", "192.168.5.2/24");
    addInterface(2, "docker0", "172.17.0.1/16");

    var a = node("a", 1, "--unencrypted --bind=0.0.0.0");
    var b = node("b", 2, "--unencrypted --bind=0.0.0.0 --seeds=10.77.0.1:7001");
    var c = node("c", 2, "--unencrypted --bind=0.0.0.0 --port=7002");

    assertThat(ready(a).gossip()).hasToString("10.77.0.1:7001");
    assertThat(ready(b).gossip()).hasToString("10.77.0.2:7001");
    assertThat(c.awaitExit(TIMEOUT)).isEqualTo(2);
    assertThat(c.logTail()).contains("--advertise", "10.77.0.2 (e0)", "192.168.5.2 (e1)");
  }

  /** As with Docker, each inner host has the same address. Its source ports are random. */
  private void putBehindNat(int router, int inner, int published) {
    network.ip(
        router,
        """
        link add inner type veth peer name outer netns %d
        addr add 172.17.0.1/16 dev inner
        link set inner up"""
            .formatted(network.holder(inner)));
    network.ip(
        inner,
        """
        link del e0
        addr add 172.17.0.2/16 dev outer
        link set outer up
        route add default via 172.17.0.1""");
    var place = network.place(router);
    NetnsNetwork.run(place, List.of("tee", "/proc/sys/net/ipv4/ip_forward"), "1\n");
    NetnsNetwork.run(
        place,
        List.of(NetnsSupport.tool("nft"), "-f", "-"),
        """
        table ip nat {
          chain inbound {
            type nat hook prerouting priority -100;
            iifname "e0" udp dport %1$d dnat to 172.17.0.2:7001
            iifname "e0" tcp dport %1$d dnat to 172.17.0.2:7001
            iifname "e0" tcp dport %2$d dnat to 172.17.0.2:7101
            iifname "e0" tcp dport %3$d dnat to 172.17.0.2:7301
          }
          chain outbound {
            type nat hook postrouting priority 100;
            oifname "e0" meta l4proto { tcp, udp } masquerade to :20000-30000
          }
        }
        """
            .formatted(published, published + 100, published + 300));
  }

  private void addInterface(int host, String name, String address) {
    network.ip(
        host,
        """
        link add %1$s type veth peer name to-%1$s
        addr add %2$s dev %1$s
        link set to-%1$s up
        link set %1$s up"""
            .formatted(name, address));
  }

  private JvmNode node(String name, int host, String flags) {
    var secrets = List.of("--secret-file=" + secret, "--client-secret-file=" + clientSecret);
    var arguments = new ArrayList<>(words(flags));
    arguments.addAll(secrets);
    return jvms(host).start(on(host, JvmLaunch.node(name, arguments)));
  }

  private static ReadyLine ready(JvmNode node) throws InterruptedException {
    return ReadyLine.parse(node.awaitReady(TIMEOUT));
  }

  /** Waits until gossip, the links and Hazelcast all have this number of members. */
  private void awaitMembers(int host, String flags, int count) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              var members = run(host, Main.class, words("members --json " + flags));
              var view = new Gson().fromJson(members.getFirst(), NodeView.Members.class);
              assertThat(view.members())
                  .filteredOn(member -> member.state().equals("alive"))
                  .hasSize(count)
                  .allMatch(member -> member.linked() && member.inArbiter());
              assertThat(view.viewsAgree()).isTrue();
            });
  }

  private List<String> dialAll(int host, String first, int count) throws Exception {
    return run(host, DialAllMain.class, List.of(clientSecret.toString(), first, "" + count));
  }

  /** The lines that a program prints. It must succeed. */
  private List<String> run(int host, Class<?> main, List<String> arguments) throws Exception {
    var launch =
        JvmLaunch.of("run" + jvms(host).nodes().size(), main.getName(), arguments)
            .withSmallJvm(64)
            .withJvmOptions(List.of(JvmLaunch.NODE_LOGGING));
    var lines = new CopyOnWriteArrayList<String>();
    var jvm = jvms(host).start(on(host, launch), lines::add);
    assertThat(jvm.awaitExit(TIMEOUT)).as(jvm::logTail).isZero();
    // This fails when the output has ended, so no line is missing afterwards.
    assertThatThrownBy(() -> jvm.awaitReady(TIMEOUT)).hasMessageContaining("exited");
    return lines;
  }

  private JvmCluster jvms(int host) {
    return jvms.computeIfAbsent(
        host, _ -> JvmCluster.open(folder.resolve("host" + host), ReadyLine::is));
  }

  private JvmLaunch on(int host, JvmLaunch launch) {
    return launch
        .withJvmOptions(List.of("-Djdk.net.hosts.file=" + hostsFile))
        .withPlace(network.place(host));
  }

  private static List<String> words(String text) {
    return Splitter.on(' ').omitEmptyStrings().splitToList(text);
  }
}
