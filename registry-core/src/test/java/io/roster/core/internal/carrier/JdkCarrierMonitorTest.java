package io.roster.core.internal.carrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.internal.jdk.Jdk;
import io.roster.core.support.LocalNode;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class JdkCarrierMonitorTest {

  private final Fake carriers = new Fake();
  private final Deque<Check> armed = new ArrayDeque<>();
  private final List<Timers> made = new ArrayList<>();
  private long nanos;
  private final JdkCarrierMonitor monitor =
      new JdkCarrierMonitor(carriers, carriers, () -> nanos, this::timers);

  private record Check(Duration delay, Runnable action) {}

  private static final class Fake implements Jdk.Scheduler, JdkCarriers {

    private int number = 2;
    private boolean left;
    private boolean refuses;
    private final Deque<Runnable> started = new ArrayDeque<>();

    @Override
    public int parallelism() {
      return number;
    }

    @Override
    public void setParallelism(int number) {
      this.number = number;
    }

    @Override
    public void grow() {
      start(() -> {});
    }

    @Override
    public List<Thread> threads() {
      return List.of();
    }

    @Override
    public boolean hasFreeCarrier() {
      return left;
    }

    @Override
    public void start(Runnable code) {
      if (refuses) {
        throw new IllegalStateException("cannot start a thread");
      }
      started.add(code);
    }
  }

  private Timers timers() {
    Timers timers =
        (delay, action) -> {
          var check = new Check(delay, action);
          armed.add(check);
          return () -> armed.remove(check);
        };
    made.add(timers);
    return timers;
  }

  private void checks(int times) {
    for (int i = 0; i < times; i++) {
      Check next = armed.remove();
      nanos += next.delay.toNanos();
      next.action.run();
    }
  }

  private void runWhatWasStarted() {
    carriers.started.forEach(Runnable::run);
    carriers.started.clear();
  }

  @Test
  void the_monitor_runs_until_the_last_hold_is_closed() {
    var first = monitor.acquire();
    var second = monitor.acquire();
    assertThat(made).hasSize(1);
    assertThat(armed).hasSize(1);

    first.close();
    first.close();
    checks(2);
    assertThat(carriers.number).isEqualTo(4);

    second.close();
    assertThat(carriers.number).isEqualTo(2);
    checks(1);
    assertThat(armed).isEmpty();
    assertThat(carriers.number).isEqualTo(2);
  }

  @Test
  void a_stopped_monitor_can_restart() {
    monitor.acquire().close();
    checks(1);

    var _ = monitor.acquire();
    checks(2);

    assertThat(made).hasSize(2);
    assertThat(carriers.number).isEqualTo(4);
  }

  @Test
  void close_keeps_an_externally_set_number() {
    var acquire = monitor.acquire();
    checks(2);
    carriers.setParallelism(7);

    acquire.close();

    assertThat(carriers.number).isEqualTo(7);
  }

  @Test
  void no_probe_starts_while_a_carrier_is_free() {
    carriers.left = true;
    var _ = monitor.acquire();

    checks(10);

    assertThat(carriers.started).isEmpty();
    assertThat(carriers.number).isEqualTo(2);
  }

  @Test
  void checks_slow_down_while_a_carrier_is_free() {
    carriers.left = true;
    var _ = monitor.acquire();

    checks(JdkCarrierMonitor.IDLE_CHECKS);
    assertThat(armed.element().delay).isEqualTo(JdkCarrierMonitor.IDLE_INTERVAL);

    carriers.left = false;
    checks(1);
    assertThat(armed.element().delay).isEqualTo(ScalingRule.CHECK_INTERVAL);
    checks(1);
    assertThat(carriers.number).isEqualTo(4);
  }

  @Test
  void checks_stay_frequent_while_there_are_extra_carriers() {
    var _ = monitor.acquire();
    checks(2);
    carriers.left = true;
    runWhatWasStarted();

    checks(JdkCarrierMonitor.IDLE_CHECKS + 1);

    assertThat(armed.element().delay).isEqualTo(ScalingRule.CHECK_INTERVAL);
  }

  @Test
  void a_waiting_probe_adds_carriers() {
    carriers.left = true;
    var _ = monitor.acquire();
    checks(1);

    carriers.left = false;
    checks(1);
    assertThat(carriers.number).isEqualTo(2);
    // A reported free carrier is ignored while the probe still waits.
    carriers.left = true;
    checks(1);

    assertThat(carriers.number).isEqualTo(4);
    assertThat(carriers.started).as("the probe and the task that adds a carrier").hasSize(2);
  }

  @Test
  void a_completed_probe_adds_no_carriers() {
    var _ = monitor.acquire();

    for (int i = 0; i < 10; i++) {
      checks(1);
      runWhatWasStarted();
    }

    assertThat(carriers.number).isEqualTo(2);
  }

  @Test
  void checks_continue_after_a_failure() {
    try (var _ = monitor.acquire()) {
      carriers.refuses = true;
      assertThatThrownBy(() -> checks(1)).hasMessage("cannot start a thread");

      carriers.refuses = false;
      checks(2);

      assertThat(carriers.number).isGreaterThan(2);
    }
  }

  @Test
  void a_late_check_changes_nothing() {
    var _ = monitor.acquire();
    checks(1);

    nanos += Duration.ofSeconds(1).toNanos();
    checks(1);

    assertThat(carriers.number).isEqualTo(2);
  }

  @Test
  void all_holds_share_one_thread() {
    var first = JdkCarrierMonitor.acquireForJvm();
    var second = JdkCarrierMonitor.acquireForJvm();
    assertThat(watchers()).isEqualTo(1);

    first.close();
    assertThat(watchers()).isEqualTo(1);

    second.close();
    LocalNode.eventually("it has ended", () -> watchers() == 0);
  }

  private static long watchers() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("carriers@"))
        .count();
  }
}
