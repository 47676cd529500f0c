package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The class loader and the interrupt flag that code finds on its thread. */
@Timeout(60)
class ThreadStateTest {
  private final ClassLoader application = new ClassLoader(getClass().getClassLoader()) {};
  private final Probe<ClassLoader> seen = new Probe<>();

  private static final class Runs implements GenServer<Integer, Runnable> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Runnable code, Integer state) {
      code.run();
      return Next.proceed(state);
    }
  }

  private static <T> T with(ClassLoader loader, Supplier<T> code) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader);
    try {
      return code.get();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private void look() {
    seen.put(Thread.currentThread().getContextClassLoader());
  }

  @ParameterizedTest
  @EnumSource(RunsOn.class)
  void all_code_has_the_loader_of_the_thread_that_built_the_system(RunsOn runsOn) {
    try (var system = with(application, () -> ProcessSystem.local("a"))) {
      system.start(new Runs(), StartOptions.DEFAULT.withRunsOn(runsOn)).cast(this::look);
      var _ = system.timers().after(Duration.ZERO, this::look);
      var pid =
          system.spawn(
              self -> {
                look();
                var _ = self.receive();
              });
      assertThat(seen.next(3)).containsOnly(application);

      system.whenExited(pid, _ -> look());
      system.exit(pid, ExitReason.killed());

      assertThat(seen.next()).isSameAs(application);
      assertThat(Thread.currentThread().getContextClassLoader()).isNotSameAs(application);
    }
  }

  @Test
  void a_loader_that_a_process_sets_does_not_reach_later_processes() {
    try (var system = with(application, () -> ProcessSystem.local("a"))) {
      for (int i = 0; i < 100; i++) {
        system.spawn(
            _ -> {
              look();
              Thread.currentThread().setContextClassLoader(null);
            });

        assertThat(seen.next()).isSameAs(application);
      }
    }
  }

  @Test
  void an_interrupt_flag_that_a_handler_leaves_set_does_not_reach_the_next_message() {
    try (var system = ProcessSystem.local("a")) {
      var server = system.start(new Runs());
      var flags = new Probe<Boolean>();
      system.suspend(server.pid().orElseThrow());
      server.cast(() -> Thread.currentThread().interrupt());
      server.cast(() -> flags.put(Thread.currentThread().isInterrupted()));

      system.resume(server.pid().orElseThrow());

      assertThat(flags.next()).isFalse();
    }
  }

  @Test
  void a_system_closes_on_an_interrupted_thread_and_keeps_the_flag() {
    var system = ProcessSystem.local("a");
    system.start(new Runs());

    Thread.currentThread().interrupt();
    system.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(system.processes()).isEmpty();
  }
}
