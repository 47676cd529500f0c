package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DownChildrenTest {

  private static final ExitReason LOST =
      new ExitReason.NameConflict(
          new ProcessName("lost"), new Pid(new NodeId(new NodeName("b"), 1), 1));

  private final AtomicLong nanos = new AtomicLong();
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).ticker(nanos::get).build();
  private final DownChildren down = DownChildren.of(system);

  @AfterEach
  void close() {
    system.close();
  }

  @Test
  void a_child_is_listed_until_it_is_restarted_or_deleted_or_its_supervisor_ends() {
    SupervisorRef supervisor =
        system.start(Supervisor.oneForOne(child("a"), child("b"), child("c")));
    supervisor.children().forEach(it -> system.exit(it.pid().orElseThrow(), LOST));
    awaitDown("a", "b", "c");

    supervisor.restartChild("a");
    supervisor.deleteChild("b");
    awaitDown("c");

    system.exit(supervisor.pid().orElseThrow(), ExitReason.killed());
    awaitDown();
  }

  @Test
  void a_dynamic_child_is_listed_until_its_name_has_an_owner_or_for_a_day() {
    lose(child("room").named("room/1"), child("room").named("lobby"));
    awaitDown("lobby (room)", "room/1");

    system.names().register(new ProcessName("lobby"), system.spawn(self -> self.receive()));
    assertThat(down.labels()).containsExactly("room/1");

    nanos.set(Duration.ofHours(25).toNanos());
    assertThat(down.labels()).isEmpty();
  }

  @Test
  void temporary_and_standby_children_are_not_listed() {
    lose(child("a").withRestart(Restart.TEMPORARY), child("b").named("b").standingBy(), child("c"));

    awaitDown("c");
  }

  @Test
  void the_list_has_a_limit() {
    Pid pid = system.spawn(self -> self.receive());
    for (int i = 0; i <= DownChildren.CHILDREN_MAX; i++) {
      down.add(new DownChildren.Key(pid, true, "c" + i, new StartName.Anonymous()), pid, LOST);
    }

    assertThat(down.labels()).hasSize(DownChildren.CHILDREN_MAX);
  }

  private static ChildSpec child(String id) {
    return ChildSpec.task(id, self -> self.receive()).withRestart(Restart.PERMANENT);
  }

  private void lose(ChildSpec... children) {
    DynamicSupervisorRef supervisor = system.start(DynamicSupervisor.create());
    for (ChildSpec child : children) {
      system.exit(supervisor.startChild(child).orElseThrow(), LOST);
    }
  }

  private void awaitDown(String... labels) {
    LocalNode.eventually("down: " + List.of(labels), () -> down.labels().equals(List.of(labels)));
  }
}
