package io.roster.node.fleet.internal.record;

import static io.roster.node.fleet.internal.record.Records.NAME;
import static io.roster.node.fleet.internal.record.Records.epoch;
import static io.roster.node.fleet.internal.record.Records.first;
import static io.roster.node.fleet.internal.record.Records.over;
import static io.roster.node.fleet.internal.record.Records.state;
import static io.roster.node.fleet.internal.record.Records.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.store.StateChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InMemoryRecordStoreTest {

  private final InMemoryRecordStore store = new InMemoryRecordStore();
  private final ArrayList<RecordAnswer> answers = new ArrayList<>();

  @Test
  void writes_on_both_sides_of_a_split_are_joined() {
    store.submit(first(1), answers::add);
    var opened = store.read(NAME).orElseThrow();
    var other = store.split();
    store.submit(write(opened, "a"), answers::add);
    other.submit(new RecordOperation.Close(NAME, epoch(1), false), answers::add);
    var repairs = new ArrayList<String>();
    store.onRepair(_ -> repairs.add("repaired"));

    store.merge(other);

    var joined = store.read(NAME).orElseThrow();
    assertThat(joined.state()).contains(state("a"));
    assertThat(joined.status()).isEqualTo(WorkerRecord.Status.CLOSED);
    assertThat(repairs).hasSize(1);
  }

  @Test
  void a_kept_state_is_found_until_it_is_discarded_and_no_copy_brings_it_back() {
    store.submit(first(1), answers::add);
    store.submit(write(store.read(NAME).orElseThrow(), "a"), answers::add);
    var other = store.split();
    store.submit(over(1, 2), answers::add);
    store.submit(write(store.read(NAME).orElseThrow(), "ab"), answers::add);
    other.submit(over(1, 3), answers::add);
    other.submit(write(other.read(NAME).orElseThrow(), "ac"), answers::add);
    store.merge(other);
    var joined = store.read(NAME).orElseThrow();
    store.submit(keeping(joined, epoch(2)), answers::add);
    var copy = store.split();
    assertThat(store.findKept()).extracting(WorkerRecord::name).containsExactly(NAME);

    store.submit(new RecordOperation.Discard(NAME, epoch(2)), answers::add);
    store.merge(copy);

    assertThat(store.findKept()).isEmpty();
  }

  private static RecordOperation.Write keeping(WorkerRecord known, Epoch branch) {
    var same = StateChange.between(state("ac"), state("ac"));
    return new RecordOperation.Write(
        NAME, known.epoch(), known.version() + 1, same, List.of(), List.of(branch));
  }

  @Test
  void a_closed_store_is_unavailable() {
    store.close();

    store.submit(first(1), answers::add);

    assertThat(answers).singleElement().isInstanceOf(RecordAnswer.Unavailable.class);
    assertThat(store.read(NAME)).isEmpty();
  }
}
