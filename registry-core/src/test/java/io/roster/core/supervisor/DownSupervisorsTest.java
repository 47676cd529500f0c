package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.internal.supervisor.DownSupervisors;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartName;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DownSupervisorsTest {
  private final ProcessSystem system = ProcessSystem.local("a");
  private final DownSupervisors down = DownSupervisors.of(system);

  @AfterEach
  void close() {
    system.close();
  }

  @Test
  void a_supervisor_is_listed_until_one_like_it_starts() {
    crashChildOf(system.start(fragile("gateway")).pid().orElseThrow());
    system.start(fragile("other"));
    assertThat(down.descriptions())
        .singleElement()
        .asString()
        .endsWith("gave up on its child gateway, which crashed: no peer");

    system.start(fragile("gateway"));
    assertThat(down.descriptions()).isEmpty();
  }

  @Test
  void a_supervisor_that_its_parent_restarts_has_returned() throws InterruptedException {
    var starts = new CountDownLatch(2);
    SupervisorRef parent =
        system.start(
            Supervisor.oneForOne(
                ChildSpec.supervisor(
                    "inner",
                    () -> {
                      starts.countDown();
                      return fragile("gateway");
                    })));
    crashChildOf(parent.children().getFirst().pid().orElseThrow());
    starts.await();

    assertThat(down.descriptions()).isEmpty();
  }

  @Test
  void the_list_has_a_limit() {
    var child = new DownChildren.Key(system.spawn(_ -> {}), true, "c", new StartName.Anonymous());
    for (int i = 0; i <= DownSupervisors.SUPERVISORS_MAX; i++) {
      down.add(child, i, Optional.empty());
    }

    assertThat(down.descriptions()).hasSize(DownSupervisors.SUPERVISORS_MAX);
  }

  private static Supervisor fragile(String name) {
    var child =
        ChildSpec.task(name, self -> self.receive()).withRestart(Restart.PERMANENT).named(name);
    return Supervisor.oneForOne(child).withLimit(RestartLimit.of(0, Duration.ofHours(1)));
  }

  private void crashChildOf(Pid supervisor) {
    system.exit(system.whereis("gateway").orElseThrow(), new ExitReason.Crashed("no peer"));
    assertThat(system.awaitExit(supervisor, Duration.ofMinutes(1))).isPresent();
  }
}
