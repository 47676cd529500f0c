package io.roster.node.fleet.internal.codec;

import com.google.protobuf.ByteString;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.WorkerType;
import java.util.Optional;

/** A worker's state as it was at one moment. Thread-safe. */
public final class StateSnapshot {

  /** A state as a row had it, which another version of its type may have written. */
  public record Loaded(ByteString bytes, int version, ByteString layout) implements Snapshot {
    @Override
    public int size() {
      return bytes.size();
    }
  }

  public final Snapshot encoded;

  public StateSnapshot(Snapshot encoded) {
    this.encoded = encoded;
  }

  /** Empty if the row has no state. */
  public static Optional<StateSnapshot> of(RowBytes row) {
    return row.state().map(it -> new StateSnapshot(new Loaded(it, row.version(), row.layout())));
  }

  /** The first call may take linear time. */
  public ByteString bytes() {
    return encoded.bytes();
  }

  public int size() {
    return encoded.size();
  }

  public int version(WorkerType<?, ?, ?> type) {
    return encoded instanceof Loaded loaded ? loaded.version : type.traits().version();
  }

  /** {@code own} is the layout of the type on this node. */
  public ByteString layout(ByteString own) {
    return switch (encoded) {
      case Loaded loaded -> loaded.layout;
      case PartlyKnown wider -> wider.layout();
      default -> own;
    };
  }

  /** May take linear time. */
  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  public boolean isSame(StateSnapshot other, WorkerType<?, ?, ?> type) {
    return other == this
        || (size() == other.size()
            && version(type) == other.version(type)
            && bytes().equals(other.bytes()));
  }
}
