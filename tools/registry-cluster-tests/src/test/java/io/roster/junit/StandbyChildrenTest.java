package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.naming.Via;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.Restart;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class StandbyChildrenTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int ROOMS = 20;

  @Test
  void only_the_standby_children_return_with_the_quorum() {
    var voters =
        Stream.of("a", "b", "c").map(it -> NodeOptions.loopback(it).withQuorum("a", "b", "c"));
    try (var cluster = TestCluster.start(voters.toList())) {
      RosterNode c = cluster.node("c");
      var rooms = c.system().start(DynamicSupervisor.create());
      rooms.startChild(room(c, "plain-room")).orElseThrow();
      for (int i = 0; i < ROOMS; i++) {
        rooms.startChild(room(c, "room/" + i).standingBy()).orElseThrow();
      }

      cluster.split("c");
      cluster.advance(Duration.ofSeconds(10));
      await().atMost(TIMEOUT).until(() -> rooms.counts().active() == 0);
      cluster.heal();

      await()
          .atMost(TIMEOUT)
          .until(
              () -> {
                cluster.advance(Duration.ofSeconds(1));
                return rooms.counts().active() == ROOMS;
              });
      assertThat(DownChildren.of(c.system()).labels()).containsExactly("plain-room");
    }
  }

  private static ChildSpec room(RosterNode node, String name) {
    return ChildSpec.task("room", self -> self.receive())
        .withRestart(Restart.PERMANENT)
        .named(new Via(node.names(), new ProcessName(name)));
  }
}
