package io.roster.node.fleet.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.worker.Durability;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A later epoch takes the name while the old process cannot reach the store. */
class ExpelledNodeTest extends WorkerMachineProbe {

  private static final Duration RETRY = Duration.ofMillis(100);
  private static final WorkerInput REFUSED = answer(new RecordAnswer.Unavailable("expelled"));
  private static final WorkerInput UNKNOWN = answer(new RecordAnswer.Indeterminate("no reply"));

  private void write() {
    run();
    feed(new WorkerInput.Handled(2), new WorkerInput.Encoded(CHANGED));
  }

  private void loseName() {
    feed(new WorkerInput.NameLost());
    assertThat(effects).contains(new WorkerEffect.FindOwner(epoch()));
    feed(new WorkerInput.OwnerFound(OTHER));
    assertThat(events()).containsExactly(new Event.Replaced());
    feed(new WorkerInput.OwnerFound(OTHER));
  }

  @Test
  void messages_whose_write_was_refused_go_to_the_new_process() {
    write();
    feed(REFUSED);
    advance(RETRY);
    feed(REFUSED);

    loseName();

    assertThat(effects)
        .containsExactly(
            new WorkerEffect.Forward(OTHER, 0, 0),
            new WorkerEffect.Exit(new ExitReason.Moved(OTHER)));
  }

  @Test
  void messages_of_a_write_in_flight_are_not_handled_again_but_later_ones_are_forwarded() {
    write();
    feed(new WorkerInput.Handled(3));
    nowNanos += RETRY.toNanos();

    loseName();

    assertThat(effects).contains(new WorkerEffect.Forward(OTHER, 0, 2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_output_of_a_write_in_flight_is_sent_only_if_it_was_stored(boolean isStored) {
    write();
    nowNanos += RETRY.toNanos();
    loseName();

    feed(answer(new RecordAnswer.Superseded(LATER, isStored)), new WorkerInput.OwnerFound(OTHER));

    assertThat(effects.contains(new WorkerEffect.Release(2))).isEqualTo(isStored);
    assertThat(effects).endsWith(new WorkerEffect.Exit(new ExitReason.Moved(OTHER)));
  }

  @Test
  void a_refusal_does_not_undo_an_earlier_attempt_with_an_unknown_result() {
    write();
    feed(UNKNOWN);
    advance(RETRY);
    feed(REFUSED);

    loseName();

    assertThat(effects).contains(new WorkerEffect.Forward(OTHER, 0, 2));
  }

  /** The write may be on this node's side of a split, whose records have yet to be merged. */
  @Test
  void a_record_that_lacks_a_write_with_an_unknown_result_does_not_prove_that_it_failed() {
    write();
    feed(UNKNOWN);
    advance(RETRY);

    feed(answer(new RecordAnswer.Superseded(LATER, false)), new WorkerInput.OwnerFound(OTHER));

    assertThat(effects)
        .endsWith(
            new WorkerEffect.Forward(OTHER, 0, 2),
            new WorkerEffect.Exit(new ExitReason.Moved(OTHER)));
  }

  @Test
  void a_process_with_the_only_copy_of_acknowledged_writes_waits_to_restore_them() {
    run();
    feed(new WorkerInput.Repaired(), answer(new RecordAnswer.Lost()), REFUSED);
    advance(RETRY);

    feed(new WorkerInput.NameLost(), new WorkerInput.OwnerFound(OTHER));

    assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
  }

  @Test
  void a_process_that_waits_for_its_last_write_before_a_move_forwards_too() {
    write();
    feed(new WorkerInput.NameLost(), new WorkerInput.MoveTo(THERE));

    advance(Duration.ofMillis(250));
    assertThat(effects).contains(new WorkerEffect.FindOwner(epoch()));
    feed(new WorkerInput.OwnerFound(OTHER), new WorkerInput.OwnerFound(OTHER));

    assertThat(effects).contains(new WorkerEffect.Forward(OTHER, 0, 2));
  }

  /** Forwarded messages would queue behind later ones of the same sender. */
  @Test
  void a_move_continues_if_its_target_may_wait_for_the_backlog() {
    run();
    feed(new WorkerInput.MoveTo(THERE), new WorkerInput.Repaired());
    nowNanos += RETRY.toNanos();

    feed(new WorkerInput.NameLost(), new WorkerInput.OwnerFound(OTHER));

    assertThat(machine.phase()).isEqualTo(Phase.FLUSHING);
  }

  @Test
  void reads_are_always_forwarded() {
    run();
    feed(new WorkerInput.Handled(2), new WorkerInput.Encoded(STATE));
    nowNanos += RETRY.toNanos();

    loseName();

    assertThat(effects).contains(new WorkerEffect.Forward(OTHER, 0, 0));
  }

  @Test
  void a_store_that_may_still_reply_decides() {
    write();

    feed(new WorkerInput.NameLost(), new WorkerInput.OwnerFound(OTHER));

    assertThat(effects).isEmpty();
    assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
  }

  @Test
  void a_process_that_replies_before_it_writes_waits_to_store_its_state() {
    durability = new Durability.OnMove();
    run();
    feed(new WorkerInput.Handled(1), new WorkerInput.NameLost(), new WorkerInput.Encoded(CHANGED));
    nowNanos += RETRY.toNanos();

    feed(new WorkerInput.NameLost(), new WorkerInput.OwnerFound(OTHER));

    assertThat(machine.phase()).isEqualTo(Phase.RUNNING);
  }
}
