package io.roster.core.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.Probe;
import io.roster.core.time.Timers;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class TimedSendsTest {

  private static final Duration LATER = Duration.ofHours(1);

  private final ManualTimers timers = new ManualTimers();
  private final ProcessRuntime system =
      ProcessRuntime.of(
          ProcessSystem.builder(new NodeId(new NodeName("a"), 2)).timers(timers).build());
  private final Probe<Object> seen = new Probe<>();
  private final Pid sender = listening();

  private static final class ManualTimers implements Timers {

    private final List<Runnable> armed = new CopyOnWriteArrayList<>();

    /** Runs while a timer is being scheduled. */
    private Runnable duringScheduling = () -> {};

    @Override
    public Scheduled after(Duration delay, Runnable action) {
      if (!delay.equals(LATER)) {
        return () -> false;
      }
      armed.add(action);
      duringScheduling.run();
      return () -> armed.remove(action);
    }

    void fireAll() {
      armed.forEach(
          action -> {
            armed.remove(action);
            action.run();
          });
    }
  }

  @AfterEach
  void leaves_nothing_behind() {
    assertThat(system.audit()).isEmpty();
    system.close();
    assertThat(timers.armed).isEmpty();
  }

  private Pid listening() {
    return system.spawn(
        self -> {
          while (true) {
            seen.put(self.receive());
          }
        });
  }

  private Scheduled sendLater(Destination to, Object message) {
    return new LocalContext(system.find(sender).orElseThrow()).sendAfter(LATER, to, message);
  }

  static Stream<ExitReason> ends() {
    return Stream.of(
        ExitReason.killed(),
        new ExitReason.Crashed("boom"),
        ExitReason.shutdown(),
        new ExitReason.Moved(new Pid(new NodeId(new NodeName("b"), 1), 7)));
  }

  @ParameterizedTest
  @MethodSource("ends")
  void an_exit_cancels_timers_for_that_pid(ExitReason end) {
    Pid to = listening();
    Pid other = listening();
    var timer = sendLater(to, "never");
    sendLater(to, "never either");
    sendLater(other, "for another");

    system.exit(to, end);

    assertThat(timers.armed).hasSize(1);
    assertThat(timer.cancel()).isFalse();
    timers.fireAll();
    assertThat(seen.next()).isEqualTo("for another");
  }

  @Test
  void no_timer_starts_for_a_dead_process() {
    Pid to = listening();
    system.exit(to, ExitReason.killed());

    var timer = sendLater(to, "never");

    assertThat(timers.armed).isEmpty();
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void no_timer_starts_for_an_earlier_incarnation() {
    var timer = sendLater(new Pid(new NodeId(new NodeName("a"), 1), sender.serial()), "never");

    assertThat(timers.armed).isEmpty();
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void a_fired_timer_cannot_be_cancelled() {
    var timer = sendLater(listening(), "now");

    timers.fireAll();

    assertThat(seen.next()).isEqualTo("now");
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void an_exit_during_scheduling_cancels_the_timer() {
    Pid to = listening();
    timers.duringScheduling = () -> system.exit(to, ExitReason.killed());

    var timer = sendLater(to, "never");

    assertThat(timers.armed).isEmpty();
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void a_timer_can_fire_during_scheduling() {
    timers.duringScheduling = timers::fireAll;

    var timer = sendLater(listening(), "at once");

    assertThat(seen.next()).isEqualTo("at once");
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void only_the_first_cancel_succeeds() {
    var timer = sendLater(listening(), "never");

    assertThat(timer.cancel()).isTrue();
    assertThat(timer.cancel()).isFalse();
    assertThat(timers.armed).isEmpty();
  }

  @Test
  void a_timer_that_fires_after_cancel_sends_nothing() {
    Pid to = listening();
    var timer = sendLater(to, "never");
    Runnable late = timers.armed.getFirst();
    timer.cancel();

    late.run();
    system.send(to, "last");

    assertThat(seen.next()).isEqualTo("last");
  }

  @Test
  void the_exit_of_the_sender_does_not_cancel_a_timer() {
    sendLater(listening(), "still");

    system.exit(sender, ExitReason.killed());
    timers.fireAll();

    assertThat(seen.next()).isEqualTo("still");
  }

  @Test
  void a_name_is_resolved_when_the_timer_fires() {
    var name = new ProcessName("office");
    Pid first = listening();
    system.names().register(name, first);
    sendLater(new Named(name, system.node().name()), "to the office");

    system.exit(first, ExitReason.killed());
    system.names().register(name, listening());
    timers.fireAll();

    assertThat(seen.next()).isEqualTo("to the office");
  }

  @Test
  void a_timer_for_a_moved_process_belongs_to_the_new_process() {
    Pid here = listening();
    Pid there = listening();
    system.exit(here, new ExitReason.Moved(there));
    sendLater(here, "after it");

    timers.fireAll();
    assertThat(seen.next()).isEqualTo("after it");

    var timer = sendLater(here, "never");
    system.exit(there, ExitReason.killed());
    assertThat(timers.armed).isEmpty();
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void a_timer_allocates_no_relations_for_its_sender() {
    ProcessCell cell = system.find(sender).orElseThrow();
    var timer = sendLater(listening(), "never");
    timer.cancel();

    assertThat(cell.<Relations>withRelations(it -> it)).isSameAs(Relations.NONE);
  }
}
