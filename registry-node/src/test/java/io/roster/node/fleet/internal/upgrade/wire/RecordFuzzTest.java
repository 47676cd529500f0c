package io.roster.node.fleet.internal.upgrade.wire;

import static io.roster.node.fleet.internal.upgrade.format.Records.NAME;
import static io.roster.node.fleet.internal.upgrade.format.Records.epoch;
import static io.roster.node.fleet.internal.upgrade.format.Records.first;
import static io.roster.node.fleet.internal.upgrade.format.Records.over;
import static io.roster.node.fleet.internal.upgrade.format.Records.stored;
import static io.roster.node.fleet.internal.upgrade.format.Records.write;
import static io.roster.node.fleet.internal.upgrade.format.Records.written;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation;
import io.roster.node.fleet.internal.upgrade.format.Records;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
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
    assertThat(RecordWire.decodeRecord(RecordWire.encode(JOINED))).isEqualTo(JOINED);
    Fuzz.codec(
        List.of(RecordWire.encode(JOINED)),
        RecordWire::decodeRecord,
        RecordWire::encode,
        WireException.class);
  }

  @Test
  void operations() throws Exception {
    for (var operation : OPERATIONS) {
      assertThat(RecordWire.decodeOperation(RecordWire.encode(operation))).isEqualTo(operation);
    }
    Fuzz.codec(
        OPERATIONS.stream().map(RecordWire::encode).toList(),
        RecordWire::decodeOperation,
        RecordWire::encode,
        WireException.class);
  }

  @Test
  void frames_of_the_list() {
    Fuzz.codec(
        DesiredWireTest.messages()
            .map(message -> DesiredWire.encode(message).toByteArray())
            .toList(),
        bytes -> DesiredWire.decode(ByteString.copyFrom(bytes)),
        message -> DesiredWire.encode(message).toByteArray(),
        WireException.class);
  }

  @Test
  void answers() throws Exception {
    for (var answer : ANSWERS) {
      assertThat(RecordWire.decodeAnswer(RecordWire.encode(answer))).isEqualTo(answer);
    }
    Fuzz.codec(
        ANSWERS.stream().map(RecordWire::encode).toList(),
        RecordWire::decodeAnswer,
        RecordWire::encode,
        WireException.class);
  }
}
