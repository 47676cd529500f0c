package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.Durability;
import io.roster.node.fleet.internal.protocol.MoveMessage.Offer;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer.Held;
import io.roster.node.fleet.internal.record.RecordAnswer.Indeterminate;
import io.roster.node.fleet.internal.record.RecordAnswer.Lost;
import io.roster.node.fleet.internal.record.RecordAnswer.Opened;
import io.roster.node.fleet.internal.record.RecordAnswer.Stored;
import io.roster.node.fleet.internal.record.RecordAnswer.Superseded;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.node.fleet.internal.record.WorkerRecord.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class WorkerMachineTest extends WorkerMachineProbe {

  @Nested
  class Opening {

    @Test
    void a_record_that_a_node_that_is_up_has_open_stays_there() {
      give(new WorkerInput.Begin(), answer(new Held(EARLIER, 1, Status.OPEN)));

      assertThat(events()).containsExactly(new Event.Elsewhere(EARLIER));
      assertThat(machine.phase()).isEqualTo(Phase.OVER);
    }

    @Test
    void a_record_that_a_failed_node_has_open_is_taken_over() {
      var epoch = new Epoch(50, GONE, 1);

      give(new WorkerInput.Begin(), answer(new Held(epoch, 1, Status.OPEN)));

      var open = (RecordOperation.Open) operation();
      assertThat(open.over()).contains(epoch);
      assertThat(open.epoch()).isGreaterThan(epoch);
    }

    @Test
    void a_closed_record_is_opened_with_a_greater_epoch() {
      give(new WorkerInput.Begin(), answer(new Held(LATER, 1, Status.CLOSED)));

      assertThat(((RecordOperation.Open) operation()).epoch()).isGreaterThan(LATER);
    }

    @Test
    void a_worker_that_has_ended_for_good_does_not_start_again() {
      give(new WorkerInput.Begin(), answer(new Held(EARLIER, 1, Status.ENDED)));

      assertThat(events()).containsExactly(new Event.Finished());
    }

    @Test
    void a_worker_of_a_generation_before_the_one_that_has_ended_does_not_start() {
      give(new WorkerInput.Begin(), answer(new Held(EARLIER, 3, Status.ENDED)));

      assertThat(events()).containsExactly(new Event.Finished());
    }

    @Test
    void a_worker_that_is_stopped_before_it_starts_ends_although_a_failed_node_has_its_record() {
      var stop = new WorkerInput.Stop(new ExitReason.Shutdown("no longer wanted"), true);

      give(new WorkerInput.Begin(), stop);
      give(answer(new Held(new Epoch(50, GONE, 1), 1, Status.OPEN)));
      assertThat(operation()).isInstanceOf(RecordOperation.Open.class);
      give(answer(new Opened(record(STATE))));

      assertThat(operation()).isEqualTo(new RecordOperation.Close(NAME, epoch(), true));
    }

    @Test
    void an_operation_of_unknown_outcome_is_repeated_unchanged() {
      give(new WorkerInput.Begin());
      var open = operation();

      give(answer(new Indeterminate("")));
      pass(Duration.ofMillis(100));

      assertThat(operation()).isEqualTo(open);
    }

    @Test
    void init_gets_the_stored_state() {
      give(new WorkerInput.Begin(), answer(new Opened(record(STATE))));

      assertThat(effects).contains(new WorkerEffect.Load(Optional.of(STATE)));
    }

    @Test
    void a_worker_whose_name_is_refused_confirms_its_epoch() {
      give(new WorkerInput.Begin(), answer(new Opened(record(STATE))));
      give(new WorkerInput.Loaded(Optional.of(STATE)));

      give(new WorkerInput.NotNamed());

      assertThat(operation()).isInstanceOf(RecordOperation.Confirm.class);
    }
  }

  @Nested
  class Answering {

    @Test
    void an_answer_leaves_when_the_state_is_stored() {
      run();

      give(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED));
      assertThat(effects).noneMatch(WorkerEffect.Release.class::isInstance);

      give(answer(new Stored(2, List.of())));
      assertThat(effects).contains(new WorkerEffect.Release(1));
    }

    @Test
    void an_answer_that_changed_nothing_leaves_when_the_epoch_is_confirmed() {
      run();

      give(new WorkerInput.Handled(1), new WorkerInput.Encoded(STATE));

      assertThat(operation()).isInstanceOf(RecordOperation.Confirm.class);
    }

    @Test
    void a_write_covers_all_messages_handled_before_it() {
      run();

      give(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED));
      give(new WorkerInput.Handled(2), new WorkerInput.Handled(3));
      assertThat(effects).isEmpty();
      give(answer(new Stored(2, List.of())));

      assertThat(effects).contains(new WorkerEffect.Release(1), new WorkerEffect.Encode());
      give(new WorkerInput.Encoded(STATE), answer(new Stored(3, List.of())));
      assertThat(effects).contains(new WorkerEffect.Release(3));
    }

    @Test
    void nothing_is_due_while_the_store_is_asked() {
      run();

      give(
          new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), new WorkerInput.Handled(2));

      assertThat(machine.wakeNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void with_another_durability_answers_leave_at_once() {
      durability = new Durability.Interval(Duration.ofSeconds(1));
      run();

      give(new WorkerInput.Handled(1));
      assertThat(effects).containsExactly(new WorkerEffect.Release(1));

      pass(Duration.ofSeconds(1));
      assertThat(effects).containsExactly(new WorkerEffect.Encode());
    }

    @Test
    void a_lost_record_is_written_back() {
      run();

      give(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), answer(new Lost()));

      assertThat(((RecordOperation.Restore) operation()).record().state()).contains(CHANGED);
    }

    @Test
    void a_state_that_is_kept_is_written_back_with_a_lost_record() {
      var branch = new Branch(EARLIER, 3, STATE, false);
      run();
      give(new WorkerInput.Repaired(), answer(new Stored(1, List.of(branch))));
      give(new WorkerInput.Merged(List.of(), List.of(EARLIER)), new WorkerInput.Encoded(CHANGED));
      give(answer(new Stored(2, List.of())));

      give(new WorkerInput.Repaired(), answer(new Lost()));

      assertThat(((RecordOperation.Restore) operation()).record().branches())
          .containsExactly(new Branch(EARLIER, 3, STATE, true));
    }

    @Test
    void states_of_another_side_of_a_split_are_merged_and_then_stored() {
      run();
      var branch = new Branch(EARLIER, 3, CHANGED, false);

      give(new WorkerInput.Repaired(), answer(new Stored(1, List.of(branch))));
      assertThat(effects).contains(new WorkerEffect.Merge(List.of(branch)));

      give(new WorkerInput.Merged(List.of(EARLIER), List.of()), new WorkerInput.Encoded(STATE));
      assertThat(((RecordOperation.Write) operation()).merged()).containsExactly(EARLIER);
    }
  }

  @Nested
  class Replaced {

    @Test
    void an_answer_leaves_if_its_write_was_stored_before() {
      run();

      give(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          answer(new Superseded(LATER, true)));

      assertThat(effects).contains(new WorkerEffect.Release(1), new WorkerEffect.Hold());
    }

    @Test
    void an_answer_to_a_read_does_not_leave() {
      run();

      give(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(STATE),
          answer(new Superseded(LATER, true)));

      assertThat(effects).noneMatch(WorkerEffect.Release.class::isInstance);
    }

    @Test
    void its_messages_go_to_the_new_process() {
      run();
      give(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          answer(new Superseded(LATER, false)));

      give(new WorkerInput.OwnerFound(OTHER));

      assertThat(effects)
          .containsExactly(
              new WorkerEffect.PassOn(OTHER, 0), new WorkerEffect.End(new ExitReason.Moved(OTHER)));
    }

    @Test
    void it_finds_out_when_a_later_process_is_to_move_to_its_node() {
      run();

      give(new WorkerInput.Heard(THERE, new Offer(NAME, LATER, 1, OTHER)));

      assertThat(operation()).isInstanceOf(RecordOperation.Confirm.class);
    }

    @Test
    void it_stores_a_state_that_only_it_has_before_it_ends() {
      durability = new Durability.OnMove();
      run();
      give(
          new WorkerInput.Handled(1), new WorkerInput.Repaired(), new WorkerInput.Encoded(CHANGED));

      give(answer(new Superseded(LATER, false)));
      assertThat(effects).contains(new WorkerEffect.Encode());
      give(new WorkerInput.Encoded(CHANGED), new WorkerInput.OwnerFound(OTHER));
      assertThat(((RecordOperation.Restore) operation()).record().state()).contains(CHANGED);
      assertThat(machine.phase()).isEqualTo(Phase.REPLACED);

      give(answer(new Superseded(LATER, true)), new WorkerInput.OwnerFound(OTHER));
      assertThat(machine.phase()).isEqualTo(Phase.OVER);
    }

    @Test
    void it_stores_no_state_that_the_other_process_began_with() {
      durability = new Durability.OnMove();
      run();
      give(
          new WorkerInput.Repaired(),
          new WorkerInput.Handled(1),
          answer(new Superseded(LATER, true)));

      give(new WorkerInput.Encoded(STATE));

      assertThat(effects).isEmpty();
    }

    @Test
    void it_stores_no_state_that_only_init_has_made() {
      durability = new Durability.OnMove();
      machine = machine();
      give(new WorkerInput.Begin(), answer(new Opened(WorkerRecord.blank(NAME, 1, epoch()))));
      give(
          new WorkerInput.Loaded(Optional.of(STATE)),
          new WorkerInput.Named(),
          new WorkerInput.Handled(1));
      give(
          new WorkerInput.Repaired(),
          new WorkerInput.Encoded(STATE),
          answer(new Superseded(LATER, false)));

      give(new WorkerInput.Encoded(STATE));

      assertThat(effects).isEmpty();
    }

    @Test
    void it_ends_at_once_if_the_worker_is_no_longer_wanted() {
      run();
      give(new WorkerInput.NameLost(), answer(new Superseded(LATER, false)));
      var reason = new ExitReason.Shutdown("no longer wanted");

      give(new WorkerInput.Stop(reason, true));

      assertThat(effects).containsExactly(new WorkerEffect.End(reason));
    }

    @Test
    void it_waits_for_a_process_on_a_node_that_is_up() {
      run();
      give(new WorkerInput.NameLost(), answer(new Superseded(LATER, false)));

      give(new WorkerInput.OwnerFound(new Pid(GONE, 1)));

      assertThat(machine.phase()).isEqualTo(Phase.REPLACED);
    }
  }

  @Nested
  class Stopping {

    private final ExitReason reason = ExitReason.shutdown();

    @Test
    void the_state_is_stored_and_the_record_closed_before_the_process_ends() {
      run();

      give(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          new WorkerInput.Stop(reason, false));
      give(answer(new Stored(2, List.of())));
      assertThat(operation()).isEqualTo(new RecordOperation.Close(NAME, epoch(), false));
      give(answer(new Stored(2, List.of())));

      assertThat(effects).containsExactly(new WorkerEffect.End(reason));
    }

    @Test
    void a_record_that_may_lack_the_latest_state_is_not_closed() {
      run();

      give(
          new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), new WorkerInput.Repaired());
      give(new WorkerInput.Stop(reason, false), answer(new Stored(2, List.of())));

      assertThat(operation()).isEqualTo(new RecordOperation.Confirm(NAME, epoch(), 2));
    }

    @Test
    void a_store_that_does_not_answer_delays_the_end_for_five_seconds() {
      run();
      give(new WorkerInput.Stop(reason, false));

      pass(Duration.ofSeconds(5));

      assertThat(effects).containsExactly(new WorkerEffect.End(reason));
    }

    @Test
    void a_worker_that_is_stopped_while_it_opens_closes_its_record() {
      give(
          new WorkerInput.Begin(),
          new WorkerInput.Stop(reason, true),
          answer(new Opened(record(STATE))));

      assertThat(operation()).isInstanceOf(RecordOperation.Close.class);
    }

    @Test
    void answers_whose_state_cannot_be_encoded_are_dropped() {
      run();

      give(new WorkerInput.Handled(1), new WorkerInput.Stop(reason, false));

      assertThat(operation()).isInstanceOf(RecordOperation.Close.class);
      assertThat(effects).noneMatch(WorkerEffect.Release.class::isInstance);
    }
  }
}
