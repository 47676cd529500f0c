package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.naming.Via;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.Restart;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class StandbyChildrenTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int ROOMS = 20;

  @ModeTest(onlyWithVoters = GRANTS_IN_A_SPLIT)
  void permanent_children_return_with_the_quorum_whether_they_stand_by_or_not(Mode mode) {
    try (var cluster = mode.start(3)) {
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
                return rooms.counts().active() == ROOMS + 1;
              });
      assertThat(DownChildren.of(c.system()).labels()).isEmpty();
    }
  }

  @ModeTest
  void a_release_on_another_node_wakes_a_standby_child_while_the_clock_stands(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      RosterNode c = cluster.node("c");
      Pid holder = a.system().spawn(self -> self.receive());
      var lease = cluster.node("b").lease(Duration.ofMinutes(5), "test");
      a.names().register("released", holder);
      a.names().register("moved", holder);
      assertThat(lease.register("leased", Map.of())).isTrue();
      var rooms = c.system().start(DynamicSupervisor.create());
      for (String name : List.of("released", "moved", "leased")) {
        rooms.startChild(room(c, name).standingBy());
      }
      assertThat(rooms.counts().active()).isZero();

      a.names().unregister("released", holder);
      lease.unregister("leased");
      Pid next = a.system().spawn(self -> self.receive());
      a.names().transfer("moved", holder, next);
      a.system().exit(next, ExitReason.killed());

      await().atMost(TIMEOUT).until(() -> rooms.counts().active() == 3);
    }
  }

  private static ChildSpec room(RosterNode node, String name) {
    return ChildSpec.task("room", self -> self.receive())
        .withRestart(Restart.PERMANENT)
        .named(new Via(node.names(), new ProcessName(name)));
  }
}
