package io.roster.core.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class StartPromiseTest {

  private static final StartResult<String> IGNORED = new StartResult.Ignored<>();

  @RegisterExtension final LocalNode node = new LocalNode();

  private final StartPromise<String> start = new StartPromise<>(node.system());

  @Test
  void listeners_are_called_once_in_order() {
    var calls = new ArrayList<String>();
    start.whenDone(_ -> calls.add("first"));
    start.whenDone(_ -> calls.add("second"));
    start.whenDone(_ -> calls.add("third"));

    start.complete(IGNORED);
    start.complete(IGNORED);
    start.whenDone(_ -> calls.add("late"));

    assertThat(calls).containsExactly("first", "second", "third", "late");
  }

  @Test
  void the_first_result_wins() {
    start.of(node.forever(), StartOptions.DEFAULT);
    assertThat(start.outcome()).isEmpty();

    start.complete(IGNORED);
    start.complete(new StartResult.Started<>(start.pid(), "handle"));

    assertThat(start.outcome()).contains(IGNORED);
    assertThat(start.await()).isEqualTo(IGNORED);
  }

  /** A start whose timeout the test triggers. */
  private static final class Limited implements AutoCloseable {

    static final Duration LIMIT = Duration.ofSeconds(1);

    final List<Runnable> timers = new ArrayList<>();
    final ProcessSystem system =
        ProcessSystem.builder(new NodeId(new NodeName("limited"), 1))
            .timers(
                (_, action) -> {
                  timers.add(action);
                  return () -> false;
                })
            .build();
    final Pid pid = system.spawn(ProcessContext::receive);
    final StartPromise<String> start =
        new StartPromise<String>(system).of(pid, StartOptions.DEFAULT.withInitTimeout(LIMIT));

    void pass() {
      timers.getFirst().run();
    }

    @Override
    public void close() {
      system.close();
    }
  }

  @Test
  void a_timeout_after_a_successful_start_does_not_kill_the_process() {
    try (var limited = new Limited()) {
      limited.start.complete(new StartResult.Started<>(limited.pid, "handle"));

      limited.pass();

      assertThat(limited.system.isAlive(limited.pid)).isTrue();
    }
  }

  @Test
  void a_start_cannot_succeed_after_its_timeout() {
    try (var limited = new Limited()) {
      limited.pass();

      limited.start.complete(new StartResult.Started<>(limited.pid, "handle"));
      assertThat(limited.start.outcome()).isEmpty();
      limited.start.complete(new StartResult.Failed<>(ExitReason.killed()));

      assertThat(limited.start.outcome()).contains(new StartResult.TimedOut<>(Limited.LIMIT));
    }
  }

  @Test
  void a_listener_that_throws_does_not_affect_other_listeners() {
    var calls = new ArrayList<String>();
    start.whenDone(
        _ -> {
          throw new IllegalStateException("as told");
        });
    start.whenDone(_ -> calls.add("second"));

    start.complete(IGNORED);

    assertThat(calls).containsExactly("second");
    assertThat(node.reports()).hasSize(1);
  }

  @Test
  void all_waiting_threads_are_woken() {
    var waiting = new ArrayList<Thread>();
    var seen = new AtomicReference<>(List.<StartResult<String>>of());
    for (int i = 0; i < 3; i++) {
      waiting.add(
          Thread.ofVirtual()
              .start(
                  () -> {
                    StartResult<String> outcome = start.await();
                    seen.updateAndGet(
                        before -> {
                          var more = new ArrayList<>(before);
                          more.add(outcome);
                          return List.copyOf(more);
                        });
                  }));
    }
    LocalNode.eventually(
        "all wait",
        () -> waiting.stream().allMatch(each -> each.getState() == Thread.State.WAITING));

    start.complete(IGNORED);

    LocalNode.eventually("all know", () -> seen.get().size() == 3);
    assertThat(seen.get()).containsOnly(IGNORED);
  }
}
