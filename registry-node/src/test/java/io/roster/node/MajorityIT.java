package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.quorum.internal.Majority;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The majority list over real sockets and disks. */
@Tag("slow")
@Timeout(240)
class MajorityIT {
  private final List<RosterNode> nodes = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void stop() {
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void a_restarted_node_waits_for_the_member_that_it_has_handed_over_to() throws Exception {
    var a = start(options("a"));
    var b = start(options("b").withSeeds(List.of(HostPort.of(a.gossipAddress()))));
    until(() -> majority(b).isHeld());

    var _ = a.leave();
    assertThat(majority(b).list()).containsExactly(b.id().name());
    b.crash();
    var again = start(options("a"));

    until(() -> majority(again).absent().equals(List.of("b")));
    assertThat(run(again, 0, "members"))
        .contains("majority list: b", "No majority: a refuses locks", "roster declare-gone b");
    assertThat(run(again, 1, "doctor")).contains("roster declare-gone b");
    assertThat(run(again, 1, "declare-gone a b")).contains("got: a, which");
    assertThat(run(again, 1, "declare-gone c")).contains("(b), got: c");
    assertThat(majority(again).isHeld()).isFalse();

    assertThat(run(again, 0, "declare-gone b --json")).contains("\"held\":true", "[\"a\"]");
  }

  @Test
  void a_first_node_without_seeds_or_memory_rejoins_the_list_after_a_crash() throws Exception {
    var a = start(NodeOptions.loopback("a"));
    HostPort seed = HostPort.of(a.gossipAddress());
    var b = start(NodeOptions.loopback("b", seed));
    var c = start(NodeOptions.loopback("c", seed));
    until(() -> majority(b).list().size() == 3);
    a.crash();
    until(() -> majority(c).list().size() == 1);

    var again = start(NodeOptions.loopback("a").withPorts(seed.port(), 0, 0));

    var held = new CompletableFuture<Set<NodeId>>();
    Runnable check =
        () -> {
          var status = majority(again).status();
          if (status.isHeld()) {
            held.complete(status.otherHolders());
          }
        };
    var _ = majority(again).onChange(check);
    check.run();
    assertThat(held.get()).contains(b.id(), c.id());
  }

  @Test
  void a_member_hands_its_place_over_while_its_stop_waits_for_a_lock() throws Exception {
    var a = start(options("a").withStopTimeout(Duration.ofMinutes(5)));
    var b = start(options("b").withSeeds(List.of(HostPort.of(a.gossipAddress()))));
    until(() -> majority(b).isHeld());
    CompletableFuture<?> left;

    try (var lock = a.locks().lock("report", Duration.ofMinutes(1)).orElseThrow()) {
      left = CompletableFuture.supplyAsync(a::leave);

      until(() -> majority(b).list().equals(Set.of(b.id().name())));
      assertThat(lock.isHeld()).isTrue();
      assertThat(left).isNotDone();
    }
    var _ = left.get();
  }

  @Test
  void a_single_node_that_remembers_a_peer_but_no_list_needs_a_declaration() throws Exception {
    var a = start(options("a"));
    var b = start(options("b").withSeeds(List.of(HostPort.of(a.gossipAddress()))));
    String address = HostPort.of(b.gossipAddress()).toString();
    until(() -> majority(b).isHeld());
    var _ = b.leave();
    var _ = a.leave();
    Files.delete(directory.resolve("a/majority-a.bin")); // as after an upgrade

    var again = start(options("a"));

    until(() -> majority(again).absent().equals(List.of(address)));
    assertThat(run(again, 0, "members")).contains("roster declare-gone " + address);
    assertThat(run(again, 0, "declare-gone " + address + " --json")).contains("\"held\":true");
  }

  private static String run(RosterNode node, int exitCode, String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    String line = command + " --admin=" + HostPort.of(node.adminAddress());
    assertThat(Main.run(out, out, line.split(" "))).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).until(condition);
  }

  private static Majority majority(RosterNode node) {
    return Majority.of(node.system());
  }

  private NodeOptions options(String name) {
    return NodeOptions.loopback(name).withDataDirectory(directory.resolve(name));
  }

  private RosterNode start(NodeOptions options) throws NodeStartException {
    var node = RosterNode.builder(options).start();
    nodes.add(node);
    return node;
  }
}
