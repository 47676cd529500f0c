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
import org.junit.jupiter.api.AutoClose;

/** Removing a monitor also removes the events that it has queued. */
class DemonitorTest {
  private final List<Object> seen = new CopyOnWriteArrayList<>();
  @AutoClose private final TestCluster cluster;

  DemonitorTest(Mode mode) {
    cluster = mode.start(3);
  }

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

  private Pid suspendedWatcher() {
    Pid pid = cluster.node().system().start(new Watcher()).pid().orElseThrow();
    cluster.node().system().suspend(pid);
    return pid;
  }

  private void resume(Pid watcher) {
    cluster.node().system().resume(watcher);
    cluster.settle();
  }

  @ModeTest
  void a_new_monitor_does_not_get_the_events_of_a_removed_one() {
    var groups = cluster.node().groups();
    Pid watcher = suspendedWatcher();
    groups.monitor("g", watcher);
    groups.join("g", watcher);

    groups.demonitor("g", watcher);
    List<Pid> members = groups.monitor("g", watcher);
    groups.leave("g", watcher);
    resume(watcher);

    assertThat(members).containsExactly(watcher);
    assertThat(seen).containsExactly(new GroupEvent.Left("default", "g", members));
  }

  @ModeTest
  void the_events_of_other_monitors_remain() {
    var groups = cluster.node().groups();
    Pid watcher = suspendedWatcher();
    groups.monitorScope(watcher);
    groups.monitor("g", watcher);
    groups.join("g", watcher);
    groups.join("other", watcher);

    groups.demonitorScope(watcher);
    resume(watcher);

    assertThat(seen).containsExactly(new GroupEvent.Joined("default", "g", List.of(watcher)));
  }

  @ModeTest
  void an_event_that_a_selective_receive_has_skipped_is_removed_too() {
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

  @ModeTest
  void a_removed_node_monitor_delivers_no_event() {
    var nodes = cluster.node().nodes();
    Pid watcher = suspendedWatcher();
    nodes.monitor(watcher);
    cluster.addNode();

    nodes.demonitor(watcher);
    resume(watcher);

    assertThat(seen).isEmpty();
  }
}
