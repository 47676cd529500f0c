package io.roster.core.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PartTest {
  @RegisterExtension final LocalNode node = new LocalNode();
  private final ProcessSystem system = node.system();
  private final Part part = Part.start(system, "test");
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private Pid pid() {
    return system.whereis(new ProcessName("roster.test")).orElseThrow();
  }

  private static void fail() {
    throw new IllegalStateException("a bug");
  }

  @Test
  void a_part_runs_on_the_scheduler_that_its_node_has_installed() throws Exception {
    try (var other = ProcessSystem.local("other")) {
      var _ = other.extension(Part.Schedulers.class, () -> _ -> part);

      Part.start(other, "guest").execute(() -> events.add(Thread.currentThread().getName()));

      assertThat(events.take()).isEqualTo("test@" + system.node().name());
    }
  }

  @Test
  void a_failed_task_restarts_the_process_and_recovery_precedes_queued_tasks() throws Exception {
    Pid first = pid();
    part.onRestart(() -> events.add("recovery"));

    part.execute(PartTest::fail);
    part.execute(() -> events.add("task"));

    assertThat(events.take()).isEqualTo("recovery");
    assertThat(events.take()).isEqualTo("task");
    assertThat(pid()).isNotEqualTo(first);
    assertThat(node.reports().toString()).contains("a bug");
  }

  @Test
  void a_part_beside_a_blocked_one_runs_and_restarts_alone() throws Exception {
    Pid blocked = pid();
    var release = new CompletableFuture<Boolean>();
    Part beside = part.startBeside("beside");
    beside.onRestart(() -> events.add("recovery"));
    part.execute(release::join);
    beside.execute(PartTest::fail);
    beside.execute(() -> events.add("task"));

    assertThat(events.take()).isEqualTo("recovery");
    assertThat(events.take()).isEqualTo("task");
    assertThat(pid()).isEqualTo(blocked);

    beside.close();
    release.complete(true);
    part.execute(() -> events.add("still open"));
    assertThat(events.take()).isEqualTo("still open");
  }

  @Test
  void an_idle_part_recovers_after_a_kill() throws Exception {
    part.onRestart(() -> events.add("recovery"));

    system.exit(pid(), ExitReason.killed());

    assertThat(events.poll(30, TimeUnit.SECONDS)).isEqualTo("recovery");
  }

  @Test
  void a_part_that_keeps_failing_stops_the_supervisor() {
    part.onRestart(PartTest::fail);

    part.execute(PartTest::fail);

    assertThat(system.awaitExit(Part.supervisor(system), LocalNode.DEADLINE)).isPresent();
  }

  @Test
  void a_failure_is_reported_even_if_the_process_was_killed_during_the_task() throws Exception {
    part.execute(
        () -> {
          system.exit(pid(), ExitReason.killed());
          fail();
        });
    part.execute(() -> events.add("task"));

    assertThat(events.take()).isEqualTo("task");
    assertThat(node.reports().toString()).contains("a bug");
  }

  @Test
  void the_recovery_can_cancel_a_timer_that_waits_for_the_restart() throws Exception {
    part.execute(
        () -> {
          var timer = part.after(Duration.ZERO, () -> events.add("timer"));
          part.onRestart(() -> events.add("cancelled: " + timer.cancel()));
          part.execute(() -> events.add("task"));
          fail();
        });

    assertThat(events.take()).isEqualTo("cancelled: true");
    assertThat(events.take()).isEqualTo("task");
  }

  @Test
  void close_stops_the_thread_even_if_the_recovery_consumes_the_interrupt() throws Exception {
    var thread = new CompletableFuture<Thread>();
    part.onRestart(
        () -> {
          thread.complete(Thread.currentThread());
          try {
            var _ = events.take();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    part.execute(PartTest::fail);
    Thread recovering = thread.get();

    part.close();

    assertThat(recovering.join(LocalNode.DEADLINE)).isTrue();
  }
}
