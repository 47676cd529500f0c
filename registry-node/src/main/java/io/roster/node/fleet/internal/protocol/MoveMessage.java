package io.roster.node.fleet.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.record.Epoch;
import java.util.List;

/** A message between the source and the target of a move. */
public sealed interface MoveMessage extends FleetMessage {

  ProcessName name();

  /** The epoch of the old process. Together with the name, it identifies the move. */
  Epoch epoch();

  /** The reply that ends this move. Without one, the source would wait for its timeout. */
  default Refused refused(String reason) {
    return new Refused(name(), epoch(), reason);
  }

  sealed interface ToSource extends MoveMessage {}

  /**
   * The old process is suspended and has stored its state as {@code version}. The target should
   * open the record.
   */
  record Offer(ProcessName name, Epoch epoch, long generation, long version, Pid from)
      implements MoveMessage {}

  /** Messages that the old process has not handled. Frames are numbered from zero. */
  record Backlog(
      ProcessName name, Epoch epoch, int index, List<HeldMessage> messages, boolean isLast)
      implements MoveMessage {

    /** The reason to refuse a backlog whose receiver is gone. */
    public static final String NO_PROCESS = "its new process has exited";
  }

  /** The new process has opened the record and owns the name. */
  record Taken(ProcessName name, Epoch epoch, Pid by) implements ToSource {}

  record Refused(ProcessName name, Epoch epoch, String reason) implements ToSource {}

  /** Acknowledges all backlog frames before {@code next}. */
  record Received(ProcessName name, Epoch epoch, int next) implements ToSource {}

  /** {@code budgetMillis} is the caller's remaining timeout, or zero if there is none. */
  record HeldMessage(ByteString body, long budgetMillis) {}
}
