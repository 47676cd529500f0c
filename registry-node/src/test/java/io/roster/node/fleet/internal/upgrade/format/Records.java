package io.roster.node.fleet.internal.upgrade.format;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.StateChange;
import java.util.List;
import java.util.Optional;

/** Values for tests. */
public final class Records {

  public static final ProcessName NAME = new ProcessName("orders");

  private Records() {}

  public static Epoch epoch(long number) {
    return new Epoch(number, new NodeId(new NodeName("a"), 1), 1);
  }

  public static ByteString state(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** A first opening. */
  public static RecordOperation.Open first(long epoch) {
    return new RecordOperation.Open(NAME, 1, true, Optional.empty(), 0, epoch(epoch));
  }

  /** An opening over an epoch that has the record open. */
  public static RecordOperation.Open over(long previous, long epoch) {
    return new RecordOperation.Open(NAME, 1, false, Optional.of(epoch(previous)), 0, epoch(epoch));
  }

  /** The next write to {@code known}. */
  public static RecordOperation.Write write(WorkerRecord known, String text, Epoch... merged) {
    var change = StateChange.between(known.state().orElse(ByteString.EMPTY), state(text));
    return new RecordOperation.Write(
        NAME, known.epoch(), known.version() + 1, change, List.of(merged), List.of());
  }

  /** The record after operations that all take effect. */
  public static WorkerRecord written(WorkerRecord known, String... texts) {
    var record = known;
    for (String text : texts) {
      record = write(record, text).apply(Optional.of(record)).next().orElseThrow();
    }
    return record;
  }

  /** The record after {@code operation}, which takes effect. */
  public static WorkerRecord after(WorkerRecord known, RecordOperation operation) {
    return operation.apply(Optional.of(known)).next().orElseThrow();
  }

  /** A record with a state that epoch 1 wrote. */
  public static WorkerRecord stored(String text) {
    return written(WorkerRecord.blank(NAME, 1, epoch(1)), text);
  }
}
