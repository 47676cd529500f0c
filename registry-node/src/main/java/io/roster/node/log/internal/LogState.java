package io.roster.node.log.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state that decides. Only voters have one, and only their thread of the log uses it.
 *
 * <p>It is deterministic: the same calls give the same replies and changes, also after a snapshot
 * and a restore. It has no other effects, because a restart repeats calls on a new instance. An
 * exception stops the voter.
 *
 * <p>A <i>change</i> goes to the {@link LogView} of every node. A command without changes, such as
 * a renewal, costs the other nodes nothing. A change has at most {@link
 * ReplicatedLog#ITEM_BYTES_MAX} bytes. A reply has at most 8 KiB, because 800 can share a frame.
 */
public interface LogState {

  /**
   * Prepares the first snapshot of a log. Only one voter calls it, so it may read configuration.
   *
   * @param isAgain whether there may have been an earlier log, whose last changes are lost
   */
  void founded(boolean isAgain);

  /**
   * Sets the log's time, before the commands of each entry.
   *
   * <p>That time starts at zero and never goes back. Each leader continues it from the last entry,
   * as does a new founding. Between two entries it grows by no more than the real time. It stands
   * still without a leader, and may do so while nothing is {@linkplain #dueNanos due}.
   */
  void advance(long nanos, Consumer<ByteString> changes);

  /** Applies a command, and returns the reply to its proposer. */
  ByteString apply(NodeId proposer, ByteString command, Consumer<ByteString> changes);

  /**
   * The log's time at which the state needs {@link #advance} even without a command, or {@link
   * Long#MAX_VALUE}. Until then, the leader logs the time every 250 ms.
   */
  long dueNanos();

  /**
   * How long the promises that the state has recorded can outlast the log. Each voter reports it,
   * so that a node can hold back a longer promise until a founding from any copy would wait for it.
   */
  default long graceNanos() {
    return 0;
  }

  /** For operators: why the state refuses commands for now, and for how long. */
  default Optional<String> refusal() {
    return Optional.empty();
  }

  /**
   * A snapshot of the present state, in chunks of any size. The voter reads them between later
   * calls. A large state encodes each chunk only then, so that commands do not wait.
   *
   * <p>Voters compare a hash of the chunks. So the same calls must give the same bytes on any JVM,
   * with or without a restore between them.
   */
  Iterator<ByteString> frozen();

  /** Loads a snapshot. It is the first call on a new instance, except at the first founding. */
  void restore(List<ByteString> chunks);
}
