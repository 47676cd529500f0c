package io.roster.node.fleet.internal.query;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A worker as the store has it, for an operator. A part that cannot be read is empty.
 *
 * @param problems why the state or the mail is missing
 */
public record StoredWorker(
    ProcessName name,
    Ownership ownership,
    boolean isDeleted,
    RowBytes row,
    Mail mail,
    List<String> problems) {

  private static final RowBytes NO_ROW =
      new RowBytes(0, List.of(), 0, ByteString.EMPTY, ByteString.EMPTY, Optional.empty());

  /** Empty if there is no such worker. */
  static Optional<StoredWorker> of(ProcessName name, Ownership ownership, Row loaded) {
    ByteString bytes = loaded.state().orElse(null);
    String problem;
    if (loaded.isLost() || Row.LOST_STATE.equals(bytes)) {
      problem = "if it had a state, that is lost or beyond a split";
    } else if (bytes == null) {
      if (!ownership.shard().isDeclared()) {
        return Optional.empty();
      }
      problem = "it has not stored a state yet";
    } else if (bytes.equals(Row.NO_STATE)) {
      problem = "the store has no state for it";
    } else {
      return Optional.of(decode(name, ownership, bytes));
    }
    return Optional.of(
        new StoredWorker(name, ownership, false, NO_ROW, Mail.NONE, List.of(problem)));
  }

  private static StoredWorker decode(ProcessName name, Ownership ownership, ByteString bytes) {
    var problems = new ArrayList<String>();
    boolean isDeleted = RowBytes.isDeleted(bytes);
    if (isDeleted) {
      problems.add("it is deleted; only its messages and remembered calls remain");
    }
    RowBytes row = NO_ROW;
    Mail mail = Mail.NONE;
    try {
      row = RowBytes.decode(bytes);
      mail = Mail.decode(row.mail());
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    return new StoredWorker(name, ownership, isDeleted, row, mail, List.copyOf(problems));
  }
}
