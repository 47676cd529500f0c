package io.roster.node.fleet.internal.upgrade.format;

import static io.roster.node.fleet.internal.upgrade.format.Records.NAME;
import static io.roster.node.fleet.internal.upgrade.format.Records.after;
import static io.roster.node.fleet.internal.upgrade.format.Records.epoch;
import static io.roster.node.fleet.internal.upgrade.format.Records.first;
import static io.roster.node.fleet.internal.upgrade.format.Records.over;
import static io.roster.node.fleet.internal.upgrade.format.Records.state;
import static io.roster.node.fleet.internal.upgrade.format.Records.stored;
import static io.roster.node.fleet.internal.upgrade.format.Records.write;
import static io.roster.node.fleet.internal.upgrade.format.Records.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Held;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Lost;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Opened;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Stored;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer.Superseded;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Close;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Confirm;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Open;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation.Restore;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord.Status;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordOperationTest {

  private static RecordAnswer answer(RecordOperation operation, WorkerRecord present) {
    return operation.apply(Optional.of(present)).answer();
  }

  @Test
  void a_new_worker_starts_without_a_state() {
    var applied = first(1).apply(Optional.empty());

    assertThat(applied.answer()).isEqualTo(new Opened(applied.next().orElseThrow()));
    assertThat(applied.next().orElseThrow().state()).isEmpty();
  }

  @Test
  void a_worker_that_has_run_before_does_not_start_without_its_record() {
    var lost = over(1, 2).apply(Optional.empty());

    assertThat(lost).isEqualTo(new RecordOperation.Applied(Optional.empty(), new Lost()));
  }

  @Test
  void a_worker_that_has_run_does_not_start_from_a_record_of_an_older_generation() {
    var again = new Open(NAME, 2, false, Optional.of(epoch(1)), 0, epoch(2));

    assertThat(answer(again, stored("old"))).isEqualTo(new Lost());
  }

  @Test
  void a_new_generation_starts_without_the_old_state_although_the_old_process_runs() {
    var next = after(stored("old"), new Open(NAME, 2, true, Optional.empty(), 0, epoch(2)));

    assertThat(next).isEqualTo(WorkerRecord.blank(NAME, 2, epoch(2)));
  }

  @Test
  void an_open_record_can_be_taken_from_the_expected_epoch_alone() {
    var present = after(stored("a"), over(1, 7));

    assertThat(answer(over(1, 9), present)).isEqualTo(new Held(epoch(7), 1, Status.OPEN));
    assertThat(after(present, over(7, 9)).state()).contains(state("a"));
  }

  @Test
  void an_old_record_that_a_replaced_process_restored_counts_as_lost() {
    var old = stored("a");
    var closed = after(old, new Close(NAME, epoch(1), false));

    assertThat(answer(over(7, 9), old)).isEqualTo(new Lost());
    assertThat(answer(over(7, 9), closed)).isEqualTo(new Lost());
  }

  @Test
  void an_opening_needs_a_later_epoch() {
    var present = after(stored("a"), over(1, 5));

    assertThat(answer(over(5, 4), present)).isEqualTo(new Held(epoch(5), 1, Status.OPEN));
  }

  @Test
  void a_closed_record_can_be_opened_by_anybody_and_an_ended_one_by_nobody() {
    var closed = after(stored("a"), new Close(NAME, epoch(1), false));
    var ended = after(stored("a"), new Close(NAME, epoch(1), true));
    var open = new Open(NAME, 1, false, Optional.empty(), 0, epoch(2));

    assertThat(after(closed, open).state()).contains(state("a"));
    assertThat(answer(open, ended)).isEqualTo(new Held(epoch(1), 1, Status.ENDED));
  }

  @Test
  void only_the_latest_epoch_writes_and_an_earlier_one_learns_whether_its_write_is_included() {
    var known = stored("a");
    var present = after(known, over(1, 2));

    assertThat(answer(write(known, "b"), present)).isEqualTo(new Superseded(epoch(2), false));
    assertThat(answer(new Confirm(NAME, epoch(1), 1), present))
        .isEqualTo(new Superseded(epoch(2), true));
    assertThat(after(present, write(present, "c")).state()).contains(state("c"));
  }

  @Test
  void a_write_that_does_not_build_on_the_stored_one_finds_the_record_lost() {
    var before = stored("a");
    var known = written(before, "b");

    assertThat(answer(write(known, "c"), before)).isEqualTo(new Lost());
    assertThat(answer(new Confirm(NAME, epoch(1), 2), before)).isEqualTo(new Lost());
    assertThat(write(known, "c").apply(Optional.empty()).answer()).isEqualTo(new Lost());
  }

  @Test
  void a_lost_record_is_written_back_in_full() {
    var known = written(stored("a"), "b");

    assertThat(new Restore(known).apply(Optional.empty()).next()).contains(known);
    assertThat(after(stored("a"), new Restore(known))).isEqualTo(known);
  }

  @Test
  void a_process_that_was_replaced_cannot_write_its_record_back() {
    var known = stored("a");
    var present = written(after(known, over(1, 2)), "b");

    var applied = new Restore(known).apply(Optional.of(present));

    assertThat(applied.answer()).isEqualTo(new Superseded(epoch(2), true));
    assertThat(applied.next()).contains(present);
  }

  @Test
  void a_confirmation_lists_the_states_to_merge() {
    var ours = written(stored("a"), "b");
    var theirs = written(after(stored("a"), over(1, 2)), "c");
    var joined = WorkerRecord.join(ours, theirs);

    var unmerged = new WorkerRecord.Branch(epoch(1), 2, state("b"), false);
    assertThat(answer(new Confirm(NAME, epoch(2), 2), joined))
        .isEqualTo(new Stored(2, List.of(unmerged)));
    assertThat(after(joined, write(joined, "b c", epoch(1))).branches()).isEmpty();
  }

  @Test
  void a_process_that_has_not_written_must_load_the_state_of_the_other_side() {
    var ours = written(stored("a"), "b");
    var theirs = after(stored("a"), over(1, 2));
    var joined = WorkerRecord.join(ours, theirs);

    assertThat(answer(new Confirm(NAME, epoch(2), 1), joined))
        .isEqualTo(new RecordAnswer.Outdated());
    var opened = after(joined, over(2, 3));
    assertThat(opened.state()).contains(state("b"));
    assertThat(opened.branches()).isEmpty();
  }

  @Test
  void a_branch_that_cannot_be_merged_is_kept_and_not_listed_again() {
    var theirs = written(after(stored("a"), over(1, 2)), "c");
    var joined = WorkerRecord.join(written(stored("a"), "b"), theirs);
    var write = write(joined, "d");
    var keep =
        new RecordOperation.Write(
            NAME, write.epoch(), write.version(), write.change(), List.of(), List.of(epoch(1)));

    var applied = keep.apply(Optional.of(joined));

    assertThat(applied.answer()).isEqualTo(new Stored(3, List.of()));
    assertThat(applied.next().orElseThrow().branches())
        .containsExactly(new WorkerRecord.Branch(epoch(1), 2, state("b"), true));
  }

  @Test
  void a_late_write_does_not_bring_back_a_worker_that_has_ended() {
    var ended = after(stored("a"), new Close(NAME, epoch(1), true));

    assertThat(WorkerRecord.join(written(stored("a"), "b"), ended)).isEqualTo(ended);
  }
}
