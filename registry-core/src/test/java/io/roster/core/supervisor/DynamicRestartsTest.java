package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.Startable;
import io.roster.core.server.Init;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts under a dynamic supervisor. */
@Timeout(60)
class DynamicRestartsTest extends SupervisorCase {

  private final DynamicSupervisorRef supervisor =
      node.system()
          .start(
              DynamicSupervisor.create().withLimit(RestartLimit.of(100_000, Duration.ofHours(1))));

  static Stream<Arguments> ends() {
    var detailed = new ExitReason.Shutdown("signal");
    return Stream.of(
        Arguments.of(Restart.TEMPORARY, ExitReason.shutdown(), false),
        Arguments.of(Restart.TEMPORARY, BOOM, false),
        Arguments.of(Restart.TRANSIENT, ExitReason.shutdown(), false),
        Arguments.of(Restart.TRANSIENT, detailed, false),
        Arguments.of(Restart.TRANSIENT, BOOM, true),
        Arguments.of(Restart.PERMANENT, ExitReason.shutdown(), true),
        Arguments.of(Restart.PERMANENT, detailed, true),
        Arguments.of(Restart.PERMANENT, BOOM, true));
  }

  @ParameterizedTest(name = "{0}, {1}: {2}")
  @MethodSource("ends")
  void a_child_stopped_by_a_signal_is_restarted_or_removed(
      Restart restart, ExitReason reason, boolean restarted) {
    Pid pid = supervisor.startChild(worker("a").withRestart(restart)).orElseThrow();
    events.next();

    node.system().exit(pid, reason);

    int left = restarted ? 1 : 0;
    assertThat(supervisor.counts().specs()).isEqualTo(left);
    LocalNode.eventually("the rest runs", () -> supervisor.counts().active() == left);
    assertThat(supervisor.children()).noneMatch(child -> child.pid().equals(Optional.of(pid)));
  }

  /** As in OTP, where a supervisor answers nobody while it restarts a child. */
  @ParameterizedTest(name = "dynamic: {0}")
  @ValueSource(booleans = {false, true})
  void a_listing_after_an_exit_shows_the_restarted_child(boolean dynamic) {
    EitherSupervisor restarting = start(dynamic, RestartLimit.of(100_000, Duration.ofHours(1)));
    Pid pid = restarting.startChild(worker("a")).orElseThrow();
    for (int i = 0; i < 200; i++) {
      node.system().exit(pid, BOOM);
      long begun = System.nanoTime();

      ChildInfo child = restarting.child("a").orElseThrow();

      if (tookLong(begun)) {
        return;
      }
      assertThat(child.status()).as("after %s restarts", i).isEqualTo(ChildInfo.Status.RUNNING);
      assertThat(child.pid()).isPresent().isNotEqualTo(Optional.of(pid));
      pid = child.pid().orElseThrow();
    }
  }

  @Test
  void a_restarted_child_cannot_be_terminated_by_its_old_pid() {
    Pid pid = supervisor.startChild(worker("a")).orElseThrow();
    for (int i = 0; i < 200; i++) {
      node.system().exit(pid, BOOM);
      long begun = System.nanoTime();

      ChildResult result = supervisor.terminateChild(pid);

      if (tookLong(begun)) {
        return;
      }
      assertThat(result).as("after %s restarts", i).isEqualTo(new ChildResult.NotFound());
      pid = supervisor.children().getFirst().pid().orElseThrow();
    }
  }

  /** Whether the machine was so busy that the supervisor may not have waited for the restart. */
  private static boolean tookLong(long begunNanos) {
    return System.nanoTime() - begunNanos > Children.RESTART_WAIT.toNanos();
  }

  @Test
  void a_slow_restart_is_visible_in_the_listing() {
    var go = new Probe<Boolean>();
    Pid pid =
        startOnce(
            () ->
                new TestWorker(
                    "a",
                    events,
                    false,
                    () -> {
                      go.next();
                      return Init.ok("a");
                    }));

    node.system().exit(pid, BOOM);

    assertThat(supervisor.children())
        .extracting(ChildInfo::status)
        .containsExactly(ChildInfo.Status.STARTING);
    go.put(true);
    LocalNode.eventually("it runs", () -> supervisor.counts().active() == 1);
  }

  /** A child whose first start succeeds and whose restarts use {@code later}. */
  private Pid startOnce(Supplier<Startable<?>> later) {
    var starts = new AtomicInteger();
    return supervisor
        .startChild(
            ChildSpec.worker(
                "a",
                () -> starts.getAndIncrement() == 0 ? new TestWorker("a", events) : later.get()))
        .orElseThrow();
  }

  private Startable<?> worker(Init<String> init) {
    return new TestWorker("a", events, false, () -> init);
  }

  @Test
  void a_child_may_restart_as_another_kind_of_process() {
    Pid first = startOnce(() -> PlainProcess.of(self -> self.receive()));

    node.system().exit(first, BOOM);

    LocalNode.eventually("it runs again", () -> supervisor.counts().active() == 1);
    assertThat(supervisor.children().getFirst().pid()).isPresent().isNotEqualTo(Optional.of(first));
  }

  @Test
  void every_kind_of_failed_restart_is_retried() {
    Pid stops = startOnce(() -> worker(Init.stop(BOOM)));
    Pid fails = startOnce(() -> worker(Init.fail(BOOM)));
    Pid throwing =
        startOnce(
            () -> {
              throw new IllegalStateException("no");
            });

    for (Pid pid : List.of(stops, fails, throwing)) {
      node.system().exit(pid, BOOM);
    }

    LocalNode.eventually(
        "all wait for another attempt",
        () ->
            supervisor.children().stream()
                .allMatch(child -> child.status() == ChildInfo.Status.RESTARTING));
    assertThat(supervisor.counts()).isEqualTo(new ChildCounts(3, 0, 0, 3));
  }

  @Test
  void a_listing_after_an_exit_omits_a_child_that_ignored_its_restart() {
    for (int i = 0; i < 100; i++) {
      Pid pid = startOnce(() -> worker(Init.ignore()));
      node.system().exit(pid, BOOM);
      long begun = System.nanoTime();

      ChildCounts counts = supervisor.counts();

      if (tookLong(begun)) {
        return;
      }
      assertThat(counts).as("after %s restarts", i).isEqualTo(new ChildCounts(0, 0, 0, 0));
    }
  }

  @Test
  void a_child_that_ignores_its_restart_frees_its_slot() {
    DynamicSupervisorRef one = node.system().start(DynamicSupervisor.create().withChildrenMax(1));
    var starts = new AtomicInteger();
    ChildSpec spec =
        ChildSpec.worker(
            "a", () -> worker(starts.getAndIncrement() == 0 ? Init.ok("a") : Init.ignore()));
    Pid pid = one.startChild(spec).orElseThrow();
    node.system().exit(pid, BOOM);
    long begun = System.nanoTime();

    ChildResult next = one.startChild(worker("b"));

    if (!tookLong(begun)) {
      assertThat(next).isInstanceOf(ChildResult.Started.class);
    }
    LocalNode.eventually(
        "it is removed", () -> one.children().stream().noneMatch(child -> child.id().equals("a")));
    assertThat(one.terminateChild(pid)).isEqualTo(new ChildResult.NotFound());
  }

  @Test
  void a_child_that_failed_to_restart_is_not_listed_as_running() {
    SupervisorRef fixed = start(Supervisor.oneForOne().withLimit(RestartLimit.of(100, LONG)));
    var starts = new AtomicInteger();
    ChildSpec spec =
        ChildSpec.worker(
            "a",
            () -> {
              if (starts.getAndIncrement() > 0) {
                throw new IllegalStateException("no");
              }
              return new TestWorker("a", events);
            });
    Pid pid = fixed.startChild(spec).orElseThrow();

    node.system().exit(pid, BOOM);

    assertThat(fixed.deleteChild("a")).isEqualTo(new ChildResult.Restarting());
    assertThat(fixed.restartChild("a")).isEqualTo(new ChildResult.Restarting());
    assertThat(fixed.terminateChild("a")).isEqualTo(new ChildResult.Done());
    assertThat(fixed.deleteChild("a")).isEqualTo(new ChildResult.Done());
  }

  @Test
  void a_child_that_fails_once_to_restart_runs_after_the_next_attempt() {
    var attempts = new AtomicInteger();
    Pid first =
        startOnce(
            () -> worker(attempts.getAndIncrement() == 0 ? Init.stop(BOOM) : Init.ok("again")));
    events.next();

    node.system().exit(first, ExitReason.shutdown());

    assertThat(events.next()).isInstanceOf(TestWorker.Began.class);
    assertThat(attempts.get()).isEqualTo(2);
    LocalNode.eventually("it runs", () -> supervisor.counts().active() == 1);
  }

  @Test
  void slow_restarts_do_not_repeatedly_block_the_supervisor() {
    var go = new CountDownLatch(1);
    int count = 30;
    List<Pid> children =
        Stream.generate(() -> startOnce(() -> new TestWorker("a", events, false, waitFor(go))))
            .limit(count)
            .toList();
    int blocked = 0;

    for (Pid child : children) {
      long begun = System.nanoTime();
      node.system().exit(child, BOOM);
      assertThat(supervisor.counts().specs()).isEqualTo(count);
      blocked += tookLong(begun) ? 1 : 0;
    }

    // A stall of the machine adds one request to this number, however long it lasts.
    assertThat(blocked).isLessThan(count / 2);
    go.countDown();
  }

  private static Supplier<Init<String>> waitFor(CountDownLatch go) {
    return () -> {
      try {
        go.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return Init.ok("a");
    };
  }
}
