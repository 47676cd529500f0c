package io.roster.node.log.internal.message;

import com.google.protobuf.ByteString;
import io.microraft.model.log.LogEntry;
import java.util.Optional;

/** An entry with either an encoded {@link LogStep} or a change of seats. */
public record RaftEntry(long getIndex, int getTerm, ByteString step, Optional<Seats> seats)
    implements LogEntry, LogRecord {

  public static RaftEntry of(LogEntry entry) {
    return entry.getOperation() instanceof Seats changed
        ? new RaftEntry(entry.getIndex(), entry.getTerm(), ByteString.EMPTY, Optional.of(changed))
        : new RaftEntry(
            entry.getIndex(), entry.getTerm(), (ByteString) entry.getOperation(), Optional.empty());
  }

  @Override
  public Object getOperation() {
    return seats.isPresent() ? seats.get() : step;
  }
}
