package io.roster.node.fleet.record.wire;

import static io.roster.node.fleet.record.Records.NAME;
import static io.roster.node.fleet.record.Records.epoch;
import static io.roster.node.fleet.record.Records.first;
import static io.roster.node.fleet.record.Records.over;
import static io.roster.node.fleet.record.Records.stored;
import static io.roster.node.fleet.record.Records.write;
import static io.roster.node.fleet.record.Records.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.record.RecordAnswer;
import io.roster.node.fleet.record.RecordOperation;
import io.roster.node.fleet.record.Records;
import io.roster.node.fleet.record.WorkerRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Records of workers, their operations and answers, damaged in every way. */
class RecordFuzzTest {

  private static final WorkerRecord JOINED =
      WorkerRecord.join(
          written(stored("a"), "b"), written(Records.after(stored("a"), over(1, 2)), "c"));

  private static final List<RecordOperation> OPERATIONS =
      List.of(
          first(1),
          over(1, 2),
          write(JOINED, "d", epoch(1)),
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
    assertThat(RecordCodec.decodeRecord(RecordCodec.encode(JOINED))).isEqualTo(JOINED);
    Fuzz.codec(
        List.of(RecordCodec.encode(JOINED)),
        RecordCodec::decodeRecord,
        RecordCodec::encode,
        WireException.class);
  }

  @Test
  void operations() throws Exception {
    for (var operation : OPERATIONS) {
      assertThat(RecordCodec.decodeOperation(RecordCodec.encode(operation))).isEqualTo(operation);
    }
    Fuzz.codec(
        OPERATIONS.stream().map(RecordCodec::encode).toList(),
        RecordCodec::decodeOperation,
        RecordCodec::encode,
        WireException.class);
  }

  @Test
  void answers() throws Exception {
    for (var answer : ANSWERS) {
      assertThat(RecordCodec.decodeAnswer(RecordCodec.encode(answer))).isEqualTo(answer);
    }
    Fuzz.codec(
        ANSWERS.stream().map(RecordCodec::encode).toList(),
        RecordCodec::decodeAnswer,
        RecordCodec::encode,
        WireException.class);
  }
}
