package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.Backlog;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.protocol.MoveMessage.Received;
import io.roster.node.fleet.internal.protocol.MoveMessage.Refused;
import io.roster.node.fleet.internal.protocol.MoveMessage.Taken;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer.Held;
import io.roster.node.fleet.internal.record.RecordAnswer.Opened;
import io.roster.node.fleet.internal.record.RecordAnswer.Stored;
import io.roster.node.fleet.internal.record.RecordAnswer.Superseded;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** A worker that moves, on both nodes. */
class WorkerMoveTest extends WorkerMachineProbe {

  @Nested
  class Leaving {

    @Test
    void the_state_is_stored_before_the_target_is_asked() {
      run();
      give(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          new WorkerInput.MoveTo(THERE));
      assertThat(told()).isEmpty();

      give(answer(new Stored(2, List.of())));

      assertThat(told()).containsExactly(new Offer(NAME, epoch(), 1, SELF));
    }

    @Test
    void the_target_gets_what_arrived_meanwhile_and_then_the_process_ends() {
      offerIt();

      give(new WorkerInput.Heard(THERE, new Taken(NAME, epoch(), OTHER)));
      pass(Duration.ofMillis(20));
      assertThat(effects).containsExactly(new WorkerEffect.GiveBacklog());
      give(new WorkerInput.Waiting(List.of(MESSAGE)));
      assertThat(told()).containsExactly(new Backlog(NAME, epoch(), 0, List.of(MESSAGE), true));
      give(new WorkerInput.Heard(THERE, new Received(NAME, epoch(), 1)));

      assertThat(effects)
          .containsExactly(
              new WorkerEffect.Report(new Event.Moved(THERE)),
              new WorkerEffect.PassOn(OTHER, 1),
              new WorkerEffect.End(new ExitReason.Moved(OTHER)));
    }

    @Test
    void a_worker_that_is_refused_opens_its_record_again_and_goes_on() {
      offerIt();
      var before = epoch();

      give(new WorkerInput.Heard(THERE, new Refused(NAME, before, "no")));
      assertThat(((RecordOperation.Open) operation()).over()).contains(before);
      give(answer(new Opened(record(STATE))));

      assertThat(effects)
          .contains(new WorkerEffect.Act(), new WorkerEffect.Report(new Event.Stayed("no")));
    }

    @Test
    void a_worker_whose_target_fails_before_it_is_asked_goes_on() {
      run();
      give(
          new WorkerInput.Handled(1),
          new WorkerInput.MoveTo(THERE),
          new WorkerInput.Encoded(CHANGED));

      give(new WorkerInput.NodeDown(THERE), answer(new Stored(2, List.of())));

      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
      assertThat(told()).isEmpty();
    }

    @Test
    void a_record_that_a_failed_target_has_open_is_taken_back() {
      run();
      var epoch = new Epoch(900, GONE, 1);
      give(new WorkerInput.MoveTo(GONE), new WorkerInput.NodeDown(GONE));

      give(answer(new Held(epoch, 1, Status.OPEN)));

      var open = (RecordOperation.Open) operation();
      assertThat(open.over()).contains(epoch);
      give(answer(new Opened(record(STATE))));
      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
    }

    @Test
    void a_worker_whose_target_fails_before_it_got_messages_goes_on() {
      offerIt();

      give(
          new WorkerInput.Heard(THERE, new Taken(NAME, epoch(), OTHER)),
          new WorkerInput.NodeDown(THERE));

      assertThat(machine.phase()).isEqualTo(Phase.RESUMING);
    }

    @Test
    void callers_whose_messages_a_failed_target_may_have_handled_hear_of_it() {
      offerIt();
      give(new WorkerInput.Heard(THERE, new Taken(NAME, epoch(), OTHER)));
      pass(Duration.ofMillis(20));
      give(new WorkerInput.Waiting(List.of(MESSAGE)), new WorkerInput.NodeDown(THERE));
      var next = new Pid(HERE, 9);

      give(new WorkerInput.OwnerFound(next));

      assertThat(effects)
          .containsExactly(
              new WorkerEffect.PassOn(next, 1),
              new WorkerEffect.End(new ExitReason.NoConnection(THERE.name())));
    }

    @Test
    void a_worker_whose_state_has_changed_elsewhere_makes_way() {
      offerIt();
      WorkerRecord twice = record(STATE).written(CHANGED, List.of(), List.of());

      give(new WorkerInput.NodeDown(THERE), answer(new Opened(twice)));

      assertThat(events()).containsExactly(new Event.Replaced());
    }

    @Test
    void a_target_waits_while_the_store_may_lack_the_latest_state() {
      offerIt();

      give(new WorkerInput.Repaired());
      assertThat(operation()).isEqualTo(new RecordOperation.Confirm(NAME, epoch(), 1));
      assertThat(told()).isEmpty();
      give(answer(new Stored(1, List.of())));

      assertThat(told()).containsExactly(new Offer(NAME, epoch(), 1, SELF));
    }

    @Test
    void a_move_goes_on_if_the_target_had_the_latest_state_when_the_store_was_repaired() {
      offerIt();

      give(new WorkerInput.Repaired(), answer(new Superseded(LATER, true)));

      assertThat(told()).containsExactly(new Offer(NAME, epoch(), 1, SELF));
      assertThat(machine.phase()).isEqualTo(Phase.OFFERING);
    }

    @Test
    void a_worker_whose_state_cannot_be_stored_stays() {
      run();
      give(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          new WorkerInput.MoveTo(THERE));

      pass(Duration.ofSeconds(5));

      assertThat(effects).contains(new WorkerEffect.Act());
    }

    private void offerIt() {
      run();
      give(new WorkerInput.MoveTo(THERE));
    }
  }

  @Nested
  class Arriving {

    private final Offer first = new Offer(NAME, EARLIER, 1, OTHER);

    @Test
    void the_backlog_comes_before_what_arrived_here() {
      arrive();
      assertThat(told()).containsExactly(new Taken(NAME, EARLIER, SELF));
      assertThat(effects).doesNotContain(new WorkerEffect.Act());

      give(new WorkerInput.Heard(THERE, new Backlog(NAME, EARLIER, 0, List.of(MESSAGE), true)));

      assertThat(effects.subList(0, 2))
          .containsExactly(new WorkerEffect.TakeBacklog(List.of(MESSAGE)), new WorkerEffect.Act());
      assertThat(told()).containsExactly(new Received(NAME, EARLIER, 1));
    }

    @Test
    void a_part_of_the_backlog_that_is_repeated_is_taken_once() {
      arrive();
      var part = new Backlog(NAME, EARLIER, 0, List.of(MESSAGE), false);
      give(new WorkerInput.Heard(THERE, part));

      give(new WorkerInput.Heard(THERE, part));

      assertThat(effects)
          .containsExactly(new WorkerEffect.Tell(THERE, new Received(NAME, EARLIER, 1)));
    }

    @Test
    void it_runs_without_the_backlog_of_a_failed_node() {
      arrive();

      give(new WorkerInput.NodeDown(THERE));

      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
    }

    @Test
    void a_record_that_the_old_process_has_opened_again_stays_there() {
      offer = Optional.of(first);
      machine = machine();

      give(new WorkerInput.Begin(), answer(new Held(LATER, 1, Status.OPEN)));

      assertThat(told()).hasOnlyElementsOfType(Refused.class);
      assertThat(machine.phase()).isEqualTo(Phase.OVER);
    }

    private void arrive() {
      offer = Optional.of(first);
      machine = machine();
      give(new WorkerInput.Begin(), answer(new Opened(record(STATE))));
      give(new WorkerInput.Loaded(Optional.of(STATE)), new WorkerInput.Named());
    }
  }
}
