package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.RegistryService;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;

/** What a leave does to the leases and watches of programs outside the cluster. */
class LeavingRegistryTest {
  @AutoClose private final TestCluster cluster;

  private final RosterNode a;
  private final RegistryService registry;

  LeavingRegistryTest(Mode mode) {
    cluster = mode.start(3);
    a = cluster.node("a");
    registry = RegistryService.of(a.system());
  }

  @ModeTest
  void a_lease_is_not_on_two_nodes_after_the_reply_to_its_move_was_lost() throws Exception {
    openLeaseThatPrefersB();
    var leave = Thread.ofVirtual().unstarted(() -> registry.leave(TIMEOUT));

    try (var protocols = new BusyProtocols()) {
      protocols.begin(a);
      leave.start();
      await().atMost(TIMEOUT).until(() -> leave.getState() == Thread.State.TIMED_WAITING);
      // The offer is on its way, and still arrives.
      assertThat(a.nodes().disconnect(new NodeName("b"))).isTrue();
    }

    assertThat(leave.join(TIMEOUT)).isTrue();
    assertThat(otherNodesWithLeases()).hasSize(1);
  }

  @ModeTest
  void a_lease_that_one_node_refuses_moves_to_the_next() {
    openLeaseThatPrefersB();
    RegistryService.of(cluster.node("b").system()).leave(TIMEOUT);

    registry.leave(TIMEOUT);

    assertThat(otherNodesWithLeases()).containsExactly("c");
  }

  private void openLeaseThatPrefersB() {
    assertThat(registry.open(Duration.ofMinutes(10).toMillis()).join()).isInstanceOf(Opened.class);
    cluster.node("c").membership().updateMetadata(it -> it.withLeaving(true));
    cluster.settle();
  }

  private List<String> otherNodesWithLeases() {
    cluster.settle();
    return Stream.of("b", "c")
        .filter(name -> RegistryService.of(cluster.node(name).system()).leases().hosted() > 0)
        .toList();
  }

  @ModeTest
  void a_watch_reports_no_name_as_gone_because_its_node_has_left() throws Exception {
    register("s/1");
    try (var feed = registry.directory().watch("s/", NameDirectory.ALL)) {
      assertThat(feed.next(TIMEOUT)).isInstanceOf(Changes.class);
      register("s/2");

      cluster.leave("a");

      assertUnavailable(feed.next(TIMEOUT));
    }
  }

  @ModeTest
  void a_leaving_node_begins_no_watch() throws Exception {
    registry.leave(TIMEOUT);

    try (var feed = registry.directory().watch("", NameDirectory.ALL)) {
      assertUnavailable(feed.next(TIMEOUT));
    }
  }

  private void register(String name) {
    RosterNode b = cluster.node("b");
    b.names().register(name, b.system().spawn(self -> self.receive()));
    cluster.settle();
  }

  private static void assertUnavailable(RegistryReply reply) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Failed.class, failed -> assertThat(failed.problem()).isEqualTo(Problem.UNAVAILABLE));
  }
}
