package io.roster.node.fleet.internal.protocol;

import static io.roster.node.fleet.internal.record.Records.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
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
import io.roster.worker.Durability;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerMachineTest extends WorkerMachineProbe {

  @Nested
  class Opening {

    @Test
    void a_record_held_by_a_live_node_is_not_taken_over() {
      feed(new WorkerInput.Start(), answer(new Held(EARLIER, 1, Status.OPEN)));

      assertThat(events()).containsExactly(new Event.Elsewhere(EARLIER));
      assertThat(machine.phase()).isEqualTo(Phase.EXITED);
    }

    @Test
    void a_record_held_by_a_failed_node_is_taken_over() {
      var epoch = new Epoch(50, GONE, 1);

      feed(new WorkerInput.Start(), answer(new Held(epoch, 1, Status.OPEN)));

      var open = (RecordOperation.Open) operation();
      assertThat(open.over()).contains(epoch);
      assertThat(open.epoch()).isGreaterThan(epoch);
    }

    @Test
    void a_closed_record_is_opened_with_a_greater_epoch() {
      feed(new WorkerInput.Start(), answer(new Held(LATER, 1, Status.CLOSED)));

      assertThat(((RecordOperation.Open) operation()).epoch()).isGreaterThan(LATER);
    }

    @Test
    void a_worker_that_has_ended_permanently_does_not_start_again() {
      feed(new WorkerInput.Start(), answer(new Held(EARLIER, 1, Status.ENDED)));

      assertThat(events()).containsExactly(new Event.Finished());
    }

    @Test
    void a_worker_does_not_start_if_a_later_generation_has_ended() {
      feed(new WorkerInput.Start(), answer(new Held(EARLIER, 3, Status.ENDED)));

      assertThat(events()).containsExactly(new Event.Finished());
    }

    @Test
    void a_stop_before_the_start_ends_the_record_that_a_failed_node_left_open() {
      var stop = new WorkerInput.Stop(new ExitReason.Shutdown("no longer desired"), true);

      feed(new WorkerInput.Start(), stop);
      feed(answer(new Held(new Epoch(50, GONE, 1), 1, Status.OPEN)));
      assertThat(operation()).isInstanceOf(RecordOperation.Open.class);
      feed(answer(new Opened(record(STATE))));

      assertThat(operation()).isEqualTo(new RecordOperation.Close(NAME, epoch(), true));
    }

    @Test
    void an_operation_of_unknown_outcome_is_repeated_unchanged() {
      feed(new WorkerInput.Start());
      var open = operation();

      feed(answer(new Indeterminate("")));
      advance(Duration.ofMillis(100));

      assertThat(operation()).isEqualTo(open);
    }

    @Test
    void init_gets_the_stored_state() {
      feed(new WorkerInput.Start(), answer(new Opened(record(STATE))));

      assertThat(effects).contains(new WorkerEffect.Load(Optional.of(STATE)));
    }

    @Test
    void a_worker_whose_name_is_refused_confirms_its_epoch() {
      feed(new WorkerInput.Start(), answer(new Opened(record(STATE))));
      feed(new WorkerInput.Loaded(Optional.of(STATE)));

      feed(new WorkerInput.NameLost());

      assertThat(operation()).isInstanceOf(RecordOperation.Confirm.class);
    }
  }

  @Nested
  class Answering {

    @Test
    void a_reply_is_sent_when_the_state_is_stored() {
      run();

      feed(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED));
      assertThat(effects).noneMatch(WorkerEffect.Release.class::isInstance);

      feed(answer(new Stored(2, List.of())));
      assertThat(effects).contains(new WorkerEffect.Release(1));
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 1"})
    void a_write_has_several_ranges_only_if_the_store_accepts_them(boolean accepts, int ranges) {
      acceptsRanges = accepts;
      String middle = "x".repeat(1_000);
      run();
      feed(new WorkerInput.Handled(1), new WorkerInput.Encoded(state("a" + middle + "a")));
      feed(answer(new Stored(2, List.of())));

      feed(new WorkerInput.Handled(2), new WorkerInput.Encoded(state("b" + middle + "b")));

      assertThat(((RecordOperation.Write) operation()).change().ranges()).hasSize(ranges);
    }

    @Test
    void a_reply_that_changed_nothing_is_sent_when_the_epoch_is_confirmed() {
      run();

      feed(new WorkerInput.Handled(1), new WorkerInput.Encoded(STATE));

      assertThat(operation()).isInstanceOf(RecordOperation.Confirm.class);
    }

    @Test
    void a_write_covers_all_messages_handled_before_it() {
      run();

      feed(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED));
      feed(new WorkerInput.Handled(2), new WorkerInput.Handled(3));
      assertThat(effects).isEmpty();
      feed(answer(new Stored(2, List.of())));

      assertThat(effects).contains(new WorkerEffect.Release(1), new WorkerEffect.Encode());
      feed(new WorkerInput.Encoded(STATE), answer(new Stored(3, List.of())));
      assertThat(effects).contains(new WorkerEffect.Release(3));
    }

    @Test
    void no_timer_runs_while_a_write_is_pending() {
      run();

      feed(
          new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), new WorkerInput.Handled(2));

      assertThat(machine.wakeNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void with_another_durability_replies_are_sent_at_once() {
      durability = new Durability.Interval(Duration.ofSeconds(1));
      run();

      feed(new WorkerInput.Handled(1));
      assertThat(effects).containsExactly(new WorkerEffect.Release(1));

      advance(Duration.ofSeconds(1));
      assertThat(effects).containsExactly(new WorkerEffect.Encode());
    }

    @Test
    void a_lost_record_is_written_back() {
      run();

      feed(new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), answer(new Lost()));

      assertThat(((RecordOperation.Restore) operation()).record().state()).contains(CHANGED);
    }

    @Test
    void a_state_that_is_kept_is_written_back_with_a_lost_record() {
      var branch = new Branch(EARLIER, 3, STATE, false);
      run();
      feed(new WorkerInput.Repaired(), answer(new Stored(1, List.of(branch))));
      feed(new WorkerInput.Merged(List.of(), List.of(EARLIER)), new WorkerInput.Encoded(CHANGED));
      feed(answer(new Stored(2, List.of())));

      feed(new WorkerInput.Repaired(), answer(new Lost()));

      assertThat(((RecordOperation.Restore) operation()).record().branches())
          .containsExactly(new Branch(EARLIER, 3, STATE, true));
    }

    @Test
    void states_of_another_side_of_a_split_are_merged_and_then_stored() {
      run();
      var branch = new Branch(EARLIER, 3, CHANGED, false);

      feed(new WorkerInput.Repaired(), answer(new Stored(1, List.of(branch))));
      assertThat(effects).contains(new WorkerEffect.Merge(List.of(branch)));

      feed(new WorkerInput.Merged(List.of(EARLIER), List.of()), new WorkerInput.Encoded(STATE));
      assertThat(((RecordOperation.Write) operation()).merged()).containsExactly(EARLIER);
    }
  }

  @Nested
  class Replaced {

    @Test
    void repeated_reports_of_a_lost_name_do_not_postpone_its_registration() {
      run();
      feed(new WorkerInput.NameLost());
      nowNanos += Duration.ofMillis(200).toNanos();
      feed(new WorkerInput.NameLost());

      advance(Duration.ofMillis(50));

      assertThat(effects).contains(new WorkerEffect.RegisterName(epoch()));
    }

    @Test
    void a_reply_is_sent_if_its_write_was_stored_before() {
      run();

      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          answer(new Superseded(LATER, true)));

      assertThat(effects).contains(new WorkerEffect.Release(1), new WorkerEffect.Suspend());
    }

    @Test
    void a_reply_to_a_read_is_not_sent() {
      run();

      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(STATE),
          answer(new Superseded(LATER, true)));

      assertThat(effects).noneMatch(WorkerEffect.Release.class::isInstance);
    }

    @Test
    void its_messages_go_to_the_new_process() {
      run();
      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          answer(new Superseded(LATER, false)));

      feed(new WorkerInput.OwnerFound(OTHER));

      assertThat(effects)
          .containsExactly(
              new WorkerEffect.Forward(OTHER, 0, 0),
              new WorkerEffect.Exit(new ExitReason.Moved(OTHER)));
    }

    @Test
    void an_offer_from_a_later_epoch_triggers_a_confirmation() {
      run();

      feed(new WorkerInput.FromPeer(THERE, new Offer(NAME, LATER, 1, 1, OTHER)));

      assertThat(operation()).isInstanceOf(RecordOperation.Confirm.class);
    }

    @Test
    void it_stores_its_unsaved_state_before_it_exits() {
      durability = new Durability.OnMove();
      run();
      feed(
          new WorkerInput.Handled(1), new WorkerInput.Repaired(), new WorkerInput.Encoded(CHANGED));

      feed(answer(new Superseded(LATER, false)));
      assertThat(effects).contains(new WorkerEffect.Encode());
      feed(new WorkerInput.Encoded(CHANGED), new WorkerInput.OwnerFound(OTHER));
      assertThat(((RecordOperation.Restore) operation()).record().state()).contains(CHANGED);
      assertThat(machine.phase()).isEqualTo(Phase.REPLACED);

      feed(answer(new Superseded(LATER, true)), new WorkerInput.OwnerFound(OTHER));
      assertThat(machine.phase()).isEqualTo(Phase.EXITED);
    }

    @Test
    void it_does_not_store_an_unchanged_state() {
      durability = new Durability.OnMove();
      run();
      feed(
          new WorkerInput.Repaired(),
          new WorkerInput.Handled(1),
          answer(new Superseded(LATER, true)));

      feed(new WorkerInput.Encoded(STATE));

      assertThat(effects).isEmpty();
    }

    @Test
    void it_does_not_store_the_initial_state() {
      durability = new Durability.OnMove();
      machine = machine();
      feed(new WorkerInput.Start(), answer(new Opened(WorkerRecord.blank(NAME, 1, epoch()))));
      feed(
          new WorkerInput.Loaded(Optional.of(STATE)),
          new WorkerInput.NameRegistered(),
          new WorkerInput.Handled(1));
      feed(
          new WorkerInput.Repaired(),
          new WorkerInput.Encoded(STATE),
          answer(new Superseded(LATER, false)));

      feed(new WorkerInput.Encoded(STATE));

      assertThat(effects).isEmpty();
    }

    @Test
    void it_exits_at_once_if_the_worker_is_no_longer_desired() {
      run();
      feed(new WorkerInput.NameLost(), answer(new Superseded(LATER, false)));
      var reason = new ExitReason.Shutdown("no longer desired");

      feed(new WorkerInput.Stop(reason, true));

      assertThat(effects).containsExactly(new WorkerEffect.Exit(reason));
    }

    @Test
    void it_waits_for_a_process_on_a_node_that_is_up() {
      run();
      feed(new WorkerInput.NameLost(), answer(new Superseded(LATER, false)));

      feed(new WorkerInput.OwnerFound(new Pid(GONE, 1)));

      assertThat(machine.phase()).isEqualTo(Phase.REPLACED);
    }
  }

  @Nested
  class Stopping {

    private final ExitReason reason = ExitReason.shutdown();

    @Test
    void the_state_is_stored_and_the_record_closed_before_the_process_exits() {
      run();

      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          new WorkerInput.Stop(reason, false));
      feed(answer(new Stored(2, List.of())));
      assertThat(operation()).isEqualTo(new RecordOperation.Close(NAME, epoch(), false));
      feed(answer(new Stored(2, List.of())));

      assertThat(effects).containsExactly(new WorkerEffect.Exit(reason));
    }

    @Test
    void a_record_that_may_lack_the_latest_state_is_not_closed() {
      run();

      feed(
          new WorkerInput.Handled(1), new WorkerInput.Encoded(CHANGED), new WorkerInput.Repaired());
      feed(new WorkerInput.Stop(reason, false), answer(new Stored(2, List.of())));

      assertThat(operation()).isEqualTo(new RecordOperation.Confirm(NAME, epoch(), 2));
    }

    @Test
    void a_store_that_does_not_answer_delays_the_end_for_five_seconds() {
      run();
      feed(new WorkerInput.Stop(reason, false));

      advance(Duration.ofSeconds(5));

      assertThat(effects).containsExactly(new WorkerEffect.Exit(reason));
    }

    @Test
    void a_worker_that_is_stopped_while_it_opens_closes_its_record() {
      feed(
          new WorkerInput.Start(),
          new WorkerInput.Stop(reason, true),
          answer(new Opened(record(STATE))));

      assertThat(operation()).isInstanceOf(RecordOperation.Close.class);
    }
  }
}
