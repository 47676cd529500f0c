package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.node.groups.GroupEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Removing a monitor also removes the events that it has queued. */
@RosterCluster
class DemonitorTest {
  private final List<Object> seen = new CopyOnWriteArrayList<>();

  private final class Watcher implements GenServer<Integer, Object> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Object event, Integer state) {
      seen.add(event);
      return Next.proceed(state);
    }
  }

  private Pid suspendedWatcher(TestCluster cluster) {
    Pid pid = cluster.node().system().start(new Watcher()).pid().orElseThrow();
    cluster.node().system().suspend(pid);
    return pid;
  }

  private static void resume(TestCluster cluster, Pid watcher) {
    cluster.node().system().resume(watcher);
    cluster.settle();
  }

  @Test
  void a_new_monitor_does_not_get_the_events_of_a_removed_one(TestCluster cluster) {
    var groups = cluster.node().groups();
    Pid watcher = suspendedWatcher(cluster);
    groups.monitor("g", watcher);
    groups.join("g", watcher);

    groups.demonitor("g", watcher);
    List<Pid> members = groups.monitor("g", watcher);
    groups.leave("g", watcher);
    resume(cluster, watcher);

    assertThat(members).containsExactly(watcher);
    assertThat(seen).containsExactly(new GroupEvent.Left("default", "g", members));
  }

  @Test
  void the_events_of_other_monitors_remain(TestCluster cluster) {
    var groups = cluster.node().groups();
    Pid watcher = suspendedWatcher(cluster);
    groups.monitorScope(watcher);
    groups.monitor("g", watcher);
    groups.join("g", watcher);
    groups.join("other", watcher);

    groups.demonitorScope(watcher);
    resume(cluster, watcher);

    assertThat(seen).containsExactly(new GroupEvent.Joined("default", "g", List.of(watcher)));
  }

  @Test
  void an_event_that_a_selective_receive_has_skipped_is_removed_too(TestCluster cluster) {
    var groups = cluster.node().groups();
    cluster
        .node()
        .system()
        .spawn(
            self -> {
              groups.monitor("g", self.pid());
              groups.join("g", self.pid());
              var _ = self.receive(String.class, Duration.ZERO);
              groups.demonitor("g", self.pid());
              self.send(self.pid(), "next");
              seen.add(self.receive());
            });

    cluster.settle();

    assertThat(seen).containsExactly("next");
  }

  @Test
  void a_removed_node_monitor_delivers_no_event(TestCluster cluster) {
    var nodes = cluster.node().nodes();
    Pid watcher = suspendedWatcher(cluster);
    nodes.monitor(watcher);
    cluster.addNode();

    nodes.demonitor(watcher);
    resume(cluster, watcher);

    assertThat(seen).isEmpty();
  }
}
