package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.quorum.internal.Majority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
    assertThat(majority(again).isHeld()).isFalse();
    majority(again).declareGone(List.of("b"));
    until(() -> majority(again).isHeld());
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
