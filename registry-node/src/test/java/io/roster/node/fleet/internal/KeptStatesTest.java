package io.roster.node.fleet.internal;

import static io.roster.node.fleet.internal.record.Records.NAME;
import static io.roster.node.fleet.internal.record.Records.epoch;
import static io.roster.node.fleet.internal.record.Records.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.KeptStates.KeptState;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.record.InMemoryRecordStore;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeptStatesTest {

  private final ProcessSystem system = ProcessSystem.local("a");
  private final MessageCodec messages = MessageCodec.of(MessageTypes.standard(), system);
  private final InMemoryRecordStore records = new InMemoryRecordStore();
  private final KeptStates kept = keptStates(List.of(Tally.type()));

  private KeptStates keptStates(List<WorkerType<?, ?, ?>> types) {
    var worker = new WorkerView(NAME, "tally", 1, Optional.empty(), Optional.empty(), false, false);
    return new StoredKeptStates(records, messages, () -> List.of(worker), types);
  }

  @BeforeEach
  void keepTwoStates() throws Exception {
    var theirs = messages.encodeState(Tally.type(), new Tally.State(List.of(7L)));
    var branches =
        List.of(new Branch(epoch(1), 1, theirs, true), new Branch(epoch(2), 1, theirs, false));
    var record =
        new WorkerRecord(
            NAME,
            1,
            epoch(3),
            1,
            WorkerRecord.Status.OPEN,
            List.of(),
            Optional.of(state("ours")),
            Optional.of(epoch(3)),
            branches);
    records.submit(new RecordOperation.Restore(record), _ -> {});
  }

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void a_state_that_could_not_be_merged_is_listed_read_and_discarded() throws Exception {
    KeptState found = kept.list().getFirst();
    assertThat(kept.list()).containsExactly(found);
    assertThat(found.worker()).isEqualTo(NAME);

    assertThat(kept.read(NAME, found.id())).contains(new Tally.State(List.of(7L)));

    assertThat(kept.discard(NAME, found.id())).isTrue();
    assertThat(kept.list()).isEmpty();
    assertThat(kept.read(NAME, found.id())).isEmpty();
    assertThat(kept.discard(NAME, found.id())).isFalse();
  }

  @Test
  void a_node_without_the_type_cannot_read_the_state() {
    var id = kept.list().getFirst().id();

    assertThatThrownBy(() -> keptStates(List.of()).read(NAME, id))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("expected a node with the type of worker orders (tally)");
  }
}
