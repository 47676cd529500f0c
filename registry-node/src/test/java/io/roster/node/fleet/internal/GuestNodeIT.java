package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.hazelcast.HazelcastMembers;
import io.roster.node.health.internal.SickNodes;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real nodes with Hazelcast, and a verdict from the test. */
@Tag("slow")
final class GuestNodeIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** More than a frame. */
  private static final int LARGE = 17 << 20;

  record Grow(int by, ReplyTo<Integer> reply) {}

  static final class Text implements Worker<String, Grow> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public Next<String> handle(Grow grow, String text) {
      grow.reply().reply(text.length() + grow.by());
      return Next.proceed(text + "x".repeat(grow.by()));
    }
  }

  private static final WorkerType<String, Grow, String> ON_C =
      WorkerType.perId("text", Text.class, _ -> new Text()).withRole("c");

  @Test
  void a_worker_of_an_excluded_node_stores_a_large_state_and_outlasts_the_merge()
      throws NodeStartException {
    try (var a = RosterNode.start(options("a"), ON_C);
        var b = join("b", a);
        var c = join("c", a)) {
      var nodes = List.of(a, b, c);
      await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(RosterNode::hasAllCopies));
      grow(a, 1);
      var process = c.names().await(ON_C.nameOf("ada"), TIMEOUT).orElseThrow();

      nodes.forEach(it -> SickNodes.of(it.system()).setAside(Set.of(c.id().name())));
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  HazelcastMembers.memberOf(a.id().toString()).getCluster().getMembers().size()
                      == 2);
      grow(a, 1);
      assertThat(c.fleet().ids(ON_C, "", "", 10)).containsExactly("ada");
      grow(a, LARGE);
      nodes.forEach(it -> SickNodes.of(it.system()).setAside(Set.of()));
      await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(RosterNode::hasAllCopies));

      assertThat(grow(a, 1)).isEqualTo(LARGE + 3);
      assertThat(c.names().whereis(ON_C.nameOf("ada"))).contains(process);
    }
  }

  private static NodeOptions options(String name) {
    return NodeOptions.loopback(name).withStore("memory").withRoles(List.of(name));
  }

  private static RosterNode join(String name, RosterNode seed) throws NodeStartException {
    return RosterNode.start(
        options(name).seeds("127.0.0.1:" + seed.gossipAddress().getPort()), ON_C);
  }

  private static int grow(RosterNode from, int by) {
    return from.worker(ON_C, "ada")
        .<Integer>call(reply -> new Grow(by, reply), TIMEOUT)
        .orElseThrow();
  }
}
