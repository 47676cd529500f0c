package io.roster.node.cli.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.node.NodeMode;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.cli.internal.launch.ClusterLayout;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.message.LeaseOrigin;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands and the page's route name the holder of a lease, wherever that is hosted. */
@Timeout(240)
class HolderViewsIT {

  @Test
  void each_view_names_the_holder_before_and_after_its_lease_moves() throws Exception {
    check(NodeMode.DEFAULT);
  }

  @Test
  @Tag("slow")
  void so_it_does_with_voters() throws Exception {
    check(NodeMode.VOTERS);
  }

  private static void check(NodeMode mode) throws Exception {
    try (var a = mode.start(NodeOptions.loopback("a"));
        var b = mode.join(a, NodeOptions.loopback("b"))) {
      host(b, "inside", "scheduler", LeaseOrigin.addressOf(a.id()));
      host(b, "outside", "billing", "192.0.2.7");
      expect(a, "leases", "scheduler - a b ", "billing 192.0.2.7 - b ");
      expectHolders(a);
      expect(a, "whereis inside --json", "\"node\":\"b\"", "\"holderNode\":\"a\"");

      b.leave();

      expect(a, "leases", "scheduler - a a ", "billing 192.0.2.7 - a ");
      expectHolders(a);
      assertThat(run(a, "history inside")).containsOnlyOnce("\nname ").containsOnlyOnce("\nlock ");
      assertThat(
              ClusterLayout.client(a.adminAddress().getPort()).get("/picture/registry").toString())
          .contains("changed its host", "by billing at 192.0.2.7")
          .doesNotContain("taken over", "released");
    }
  }

  private static void host(RosterNode host, String name, String label, String address) {
    var registry = RegistryService.of(host.system());
    String id = ((Opened) registry.open(new Open(600_000, label), "", address).join()).lease();
    registry.submit(new Acquire(id, name, false, Map.of(), 0, 0)).join();
    registry.submit(new Acquire(id, name, true, Map.of(), 0, 0)).join();
  }

  private static void expectHolders(RosterNode node) {
    expect(node, "whereis inside", "lease on a (epoch ", "held by scheduler");
    expect(node, "whereis outside", "lease outside the cluster", "held by billing at 192.0.2.7");
    expect(node, "names", "inside a scheduler", "outside - billing at 192.0.2.7");
    expect(node, "locks", "inside a lease", "outside - lease", "billing at 192.0.2.7");
    expect(node, "history inside", " a lease scheduler ");
    expect(node, "history outside", " - lease billing at 192.0.2.7 ");
  }

  private static void expect(RosterNode node, String command, String... parts) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(run(node, command)).contains(parts));
  }

  private static String run(RosterNode node, String command) {
    var out = new StringWriter();
    String line = command + " --admin=" + HostPort.of(node.adminAddress());
    Main.run(new PrintWriter(out), new PrintWriter(out), line.split(" ", -1));
    return out.toString().replaceAll(" +", " ");
  }
}
