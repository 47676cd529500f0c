package io.roster.core.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.Relations.MonitorTarget;
import io.roster.core.internal.process.Relations.Watcher;
import io.roster.core.process.ProcessSystem;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AuditTest {

  private final ProcessRuntime system = ProcessRuntime.of(ProcessSystem.local("a"));
  private ProcessCell one = cell();
  private ProcessCell other = cell();

  @BeforeEach
  void nothing_is_wrong_at_first() {
    assertThat(system.audit()).isEmpty();
  }

  @AfterEach
  void close() {
    system.close();
  }

  private ProcessCell cell() {
    Pid pid = system.spawn(self -> self.receive());
    return system.find(pid).orElseThrow();
  }

  private void finds(String what) {
    LocalNode.eventually("it is found", () -> !system.audit().isEmpty());
    assertThat(system.audit()).singleElement().asString().contains(what);
  }

  @Test
  void finds_a_one_sided_link() {
    one.addLink(other.pid());

    finds("dangling link: " + other.pid());
  }

  @Test
  void finds_a_one_sided_monitor() {
    one.update(
        it ->
            it.addMonitor(new Ref(system.node(), 1), new MonitorTarget(other.pid(), other, false)));

    finds("dangling monitor: " + new Ref(system.node(), 1));
  }

  @Test
  void finds_a_watcher_without_a_monitor() {
    one.addWatcher(new Ref(system.node(), 1), new Watcher(other, one.pid(), false));

    finds("dangling watcher");
  }

  @Test
  void finds_a_completed_request_among_the_watchers() {
    Request request = Request.of(system);
    request.cancel();
    one.addWatcher(request, request);

    finds("dangling watcher");
  }

  @Test
  void finds_an_unregistered_name() {
    one.update(it -> it.addName(new ProcessName("ghost")));

    finds("dangling name: ghost");
  }

  @Test
  void finds_an_inactive_alias() {
    one.update(it -> it.addAlias(new Alias(system.node(), 1)));

    finds("dangling alias");
  }

  @Test
  void finds_a_cancelled_timer() {
    var timer = new LocalContext(other).sendAfter(Duration.ofHours(1), one.pid(), "never");
    timer.cancel();
    one.update(it -> it.addKey(system.timedSends.byTarget, timer));

    finds("retains 1 finished timers");
  }
}
