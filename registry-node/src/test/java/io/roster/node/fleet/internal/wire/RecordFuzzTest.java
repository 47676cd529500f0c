package io.roster.node.fleet.internal.wire;

import static io.roster.node.fleet.internal.record.Records.NAME;
import static io.roster.node.fleet.internal.record.Records.epoch;
import static io.roster.node.fleet.internal.record.Records.first;
import static io.roster.node.fleet.internal.record.Records.over;
import static io.roster.node.fleet.internal.record.Records.stored;
import static io.roster.node.fleet.internal.record.Records.write;
import static io.roster.node.fleet.internal.record.Records.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.Records;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.store.StateChange;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordFuzzTest {

  private static final WorkerRecord JOINED =
      WorkerRecord.join(
          written(stored("a"), "b"), written(Records.after(stored("a"), over(1, 2)), "c"));

  private static final StateChange TWO_RANGES =
      new StateChange(
          List.of(
              new StateChange.Range(0, 1, Records.state("a")),
              new StateChange.Range(7, 0, Records.state("b"))));

  private static final List<RecordOperation> OPERATIONS =
      List.of(
          first(1),
          new RecordOperation.Open(NAME, 1, false, Optional.of(epoch(1)), 7, epoch(2)),
          over(1, 2),
          write(JOINED, "d", epoch(1)),
          new RecordOperation.Write(NAME, epoch(1), 2, TWO_RANGES, List.of(), List.of()),
          new RecordOperation.Confirm(NAME, epoch(1), 3),
          new RecordOperation.Restore(JOINED),
          new RecordOperation.Close(NAME, epoch(1), true),
          new RecordOperation.Discard(NAME, epoch(1)));

  private static final List<RecordAnswer> ANSWERS =
      List.of(
          new RecordAnswer.Opened(JOINED),
          new RecordAnswer.Held(epoch(1), 1, WorkerRecord.Status.CLOSED),
          new RecordAnswer.Stored(3, JOINED.branches()),
          new RecordAnswer.Superseded(epoch(2), true),
          new RecordAnswer.Lost(),
          new RecordAnswer.Outdated());

  @Test
  void records() throws Exception {
    assertThat(StoreWire.decodeRecord(StoreWire.encode(JOINED))).isEqualTo(JOINED);
    Fuzz.codec(
        List.of(StoreWire.encode(JOINED)),
        StoreWire::decodeRecord,
        StoreWire::encode,
        WireException.class);
  }

  @Test
  void operations() throws Exception {
    for (var operation : OPERATIONS) {
      assertThat(StoreWire.decodeOperation(StoreWire.encode(operation))).isEqualTo(operation);
    }
    Fuzz.codec(
        OPERATIONS.stream().map(StoreWire::encode).toList(),
        StoreWire::decodeOperation,
        StoreWire::encode,
        WireException.class);
  }

  @Test
  void answers() throws Exception {
    for (var answer : ANSWERS) {
      assertThat(StoreWire.decodeAnswer(StoreWire.encode(answer))).isEqualTo(answer);
    }
    Fuzz.codec(
        ANSWERS.stream().map(StoreWire::encode).toList(),
        StoreWire::decodeAnswer,
        StoreWire::encode,
        WireException.class);
  }
}
