package io.roster.core.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.internal.scheduler.Alarm;
import io.roster.core.process.ProcessInfo;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import io.roster.core.time.Timers;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class WaitsTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessRuntime system() {
    return ProcessRuntime.of(node.system());
  }

  @Test
  void killing_a_waiting_process_cancels_its_timer() {
    Pid pid = system().spawn(self -> self.receive(Duration.ofHours(1)));
    LocalNode.eventually("its wait is timed", () -> system().waits.pending() == 1);

    system().exit(pid, ExitReason.killed());

    LocalNode.eventually("no timer is left", () -> system().waits.pending() == 0);
    assertThat(system().isAlive(pid)).isFalse();
  }

  @Test
  void a_cancelled_alarm_schedules_no_timer() {
    var set = new AtomicInteger();
    Timers timers =
        (_, _) -> {
          set.incrementAndGet();
          return () -> true;
        };
    var alarm = new Alarm(timers);
    long end = System.nanoTime() + Duration.ofHours(1).toNanos();
    alarm.park(this, end);
    assertThat(set).hasValue(1);
    assertThat(alarm.isSet()).isTrue();

    alarm.cancel();
    alarm.park(this, end);

    assertThat(set).hasValue(1);
    assertThat(alarm.isSet()).isFalse();
  }

  @Test
  void cancelling_an_alarm_during_scheduling_cancels_its_timer() {
    var cancelled = new AtomicInteger();
    var alarm = new Alarm[1];
    Timers timers =
        (_, _) -> {
          alarm[0].cancel();
          return () -> cancelled.incrementAndGet() > 0;
        };
    alarm[0] = new Alarm(timers);

    alarm[0].park(this, System.nanoTime() + Duration.ofHours(1).toNanos());

    assertThat(cancelled).hasValue(1);
    assertThat(alarm[0].isSet()).isFalse();
  }

  @Test
  void resume_wakes_a_process_that_became_idle_during_suspend()
      throws ReflectiveOperationException {
    var seen = new Probe<Object>();
    Pid pid =
        system()
            .spawn(
                self -> {
                  while (true) {
                    seen.put(self.receive());
                  }
                });
    ProcessCell cell = system().find(pid).orElseThrow();
    system().send(pid, "first");
    assertThat(seen.next()).isEqualTo("first");
    LocalNode.eventually("it rests", () -> cell.info().status() == ProcessInfo.Status.WAITING);
    cell.suspend();
    system().send(pid, "second");
    // Simulates a runner that read the flag before suspend() and wrote the phase after it.
    MethodHandles.privateLookupIn(ProcessCell.class, MethodHandles.lookup())
        .findVarHandle(ProcessCell.class, "phase", int.class)
        .setVolatile(cell, ProcessCell.IDLE);

    cell.resume();

    assertThat(seen.next()).isEqualTo("second");
  }
}
