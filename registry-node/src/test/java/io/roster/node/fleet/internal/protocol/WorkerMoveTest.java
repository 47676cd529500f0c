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
      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          new WorkerInput.MoveTo(THERE));
      assertThat(sent()).isEmpty();

      feed(answer(new Stored(2, List.of())));

      assertThat(sent()).containsExactly(new Offer(NAME, epoch(), 1, 2, SELF));
    }

    @Test
    void the_source_sends_its_backlog_and_exits() {
      offerIt();

      feed(new WorkerInput.FromPeer(THERE, new Taken(NAME, epoch(), OTHER)));
      advance(Duration.ofMillis(20));
      assertThat(effects).containsExactly(new WorkerEffect.EncodeBacklog());
      feed(new WorkerInput.BacklogEncoded(List.of(MESSAGE)));
      assertThat(sent()).containsExactly(new Backlog(NAME, epoch(), 0, List.of(MESSAGE), true));
      feed(new WorkerInput.FromPeer(THERE, new Received(NAME, epoch(), 1)));

      assertThat(effects)
          .containsExactly(
              new Event.Moved(THERE),
              new WorkerEffect.Forward(OTHER, 1, 0),
              new WorkerEffect.Exit(new ExitReason.Moved(OTHER)));
    }

    @Test
    void a_worker_that_is_refused_opens_its_record_again_and_continues() {
      offerIt();
      var before = epoch();

      feed(new WorkerInput.FromPeer(THERE, new Refused(NAME, before, "no")));
      assertThat(((RecordOperation.Open) operation()).over()).contains(before);
      feed(answer(new Opened(record(STATE))));

      assertThat(effects).contains(new WorkerEffect.Resume(), new Event.Stayed("no"));
    }

    @Test
    void a_worker_whose_target_fails_before_it_is_asked_continues() {
      run();
      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.MoveTo(THERE),
          new WorkerInput.Encoded(CHANGED));

      feed(new WorkerInput.NodeDown(THERE), answer(new Stored(2, List.of())));

      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
      assertThat(sent()).isEmpty();
    }

    @Test
    void a_record_that_a_failed_target_has_open_is_taken_back() {
      run();
      var epoch = new Epoch(900, GONE, 1);
      feed(new WorkerInput.MoveTo(GONE), new WorkerInput.NodeDown(GONE));

      feed(answer(new Held(epoch, 1, Status.OPEN)));

      var open = (RecordOperation.Open) operation();
      assertThat(open.over()).contains(epoch);
      feed(answer(new Opened(record(STATE))));
      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
    }

    @Test
    void a_worker_whose_target_fails_before_it_got_messages_continues() {
      offerIt();

      feed(
          new WorkerInput.FromPeer(THERE, new Taken(NAME, epoch(), OTHER)),
          new WorkerInput.NodeDown(THERE));

      assertThat(machine.phase()).isEqualTo(Phase.RESUMING);
    }

    @Test
    void calls_in_the_backlog_fail_if_the_target_fails() {
      offerIt();
      feed(new WorkerInput.FromPeer(THERE, new Taken(NAME, epoch(), OTHER)));
      advance(Duration.ofMillis(20));
      feed(new WorkerInput.BacklogEncoded(List.of(MESSAGE)), new WorkerInput.NodeDown(THERE));
      var next = new Pid(HERE, 9);

      feed(new WorkerInput.OwnerFound(next));

      assertThat(effects)
          .containsExactly(
              new WorkerEffect.Forward(next, 1, 0),
              new WorkerEffect.Exit(new ExitReason.NoConnection(THERE.name())));
    }

    @Test
    void a_worker_whose_state_has_changed_elsewhere_is_replaced() {
      offerIt();
      WorkerRecord twice = record(STATE).written(CHANGED, List.of(), List.of());

      feed(new WorkerInput.NodeDown(THERE), answer(new Opened(twice)));

      assertThat(events()).containsExactly(new Event.Replaced());
    }

    @Test
    void after_a_repair_the_source_confirms_its_record_before_it_offers_again() {
      offerIt();

      feed(new WorkerInput.Repaired());
      assertThat(operation()).isEqualTo(new RecordOperation.Confirm(NAME, epoch(), 1));
      assertThat(sent()).isEmpty();
      feed(answer(new Stored(1, List.of())));

      assertThat(sent()).containsExactly(new Offer(NAME, epoch(), 1, 1, SELF));
    }

    @Test
    void a_move_continues_if_the_target_had_the_latest_state_when_the_store_was_repaired() {
      offerIt();

      feed(new WorkerInput.Repaired(), answer(new Superseded(LATER, true)));

      assertThat(sent()).containsExactly(new Offer(NAME, epoch(), 1, 1, SELF));
      assertThat(machine.phase()).isEqualTo(Phase.OFFERING);
    }

    @Test
    void a_worker_whose_state_cannot_be_stored_stays() {
      run();
      feed(
          new WorkerInput.Handled(1),
          new WorkerInput.Encoded(CHANGED),
          new WorkerInput.MoveTo(THERE));

      advance(Duration.ofSeconds(5));

      assertThat(effects).contains(new WorkerEffect.Resume());
    }

    private void offerIt() {
      run();
      feed(new WorkerInput.MoveTo(THERE));
    }
  }

  @Nested
  class Arriving {

    private final Offer first = new Offer(NAME, EARLIER, 1, 1, OTHER);

    @Test
    void the_backlog_is_handled_before_new_messages() {
      arrive();
      assertThat(sent()).containsExactly(new Taken(NAME, EARLIER, SELF));
      assertThat(effects).doesNotContain(new WorkerEffect.Resume());

      feed(new WorkerInput.FromPeer(THERE, new Backlog(NAME, EARLIER, 0, List.of(MESSAGE), true)));

      assertThat(effects.subList(0, 2))
          .containsExactly(
              new WorkerEffect.AddBacklog(List.of(MESSAGE)), new WorkerEffect.Resume());
      assertThat(sent()).containsExactly(new Received(NAME, EARLIER, 1));
    }

    @Test
    void a_duplicate_backlog_frame_is_ignored() {
      arrive();
      var part = new Backlog(NAME, EARLIER, 0, List.of(MESSAGE), false);
      feed(new WorkerInput.FromPeer(THERE, part));

      feed(new WorkerInput.FromPeer(THERE, part));

      assertThat(effects)
          .containsExactly(new WorkerEffect.Send(THERE, new Received(NAME, EARLIER, 1)));
    }

    @Test
    void it_runs_without_the_backlog_of_a_failed_node() {
      arrive();

      feed(new WorkerInput.NodeDown(THERE));

      assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
    }

    @Test
    void the_target_refuses_if_the_source_has_reopened_the_record() {
      offer = Optional.of(first);
      machine = machine();

      feed(new WorkerInput.Start(), answer(new Held(LATER, 1, Status.OPEN)));

      assertThat(sent()).hasOnlyElementsOfType(Refused.class);
      assertThat(machine.phase()).isEqualTo(Phase.EXITED);
    }

    /** The source was paused during the move, and this node has started the worker meanwhile. */
    @Test
    void a_process_that_has_replaced_the_source_refuses_its_offer() {
      run();

      feed(new WorkerInput.FromPeer(THERE, first));

      assertThat(effects)
          .containsExactly(
              new WorkerEffect.Send(THERE, new Refused(NAME, EARLIER, "it already runs there")));
    }

    @Test
    void a_backlog_for_an_earlier_process_is_refused() {
      run();

      feed(new WorkerInput.FromPeer(THERE, new Backlog(NAME, EARLIER, 0, List.of(MESSAGE), true)));

      assertThat(sent()).containsExactly(new Refused(NAME, EARLIER, "its new process has exited"));
    }

    @Test
    void a_repeated_offer_is_not_refused_while_the_target_loads() {
      offer = Optional.of(first);
      machine = machine();
      feed(new WorkerInput.Start(), answer(new Opened(record(STATE))));

      feed(new WorkerInput.FromPeer(THERE, first));

      assertThat(effects).isEmpty();
    }

    private void arrive() {
      offer = Optional.of(first);
      machine = machine();
      feed(new WorkerInput.Start(), answer(new Opened(record(STATE))));
      feed(new WorkerInput.Loaded(Optional.of(STATE)), new WorkerInput.NameRegistered());
    }
  }
}
