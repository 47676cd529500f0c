package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.net.internal.codec.Snapshot;

/** A worker's state as it was at one moment. Thread-safe. */
public final class StateSnapshot {

  private record Loaded(ByteString bytes) implements Snapshot {
    @Override
    public int size() {
      return bytes.size();
    }
  }

  final Snapshot encoded;

  StateSnapshot(Snapshot encoded) {
    this.encoded = encoded;
  }

  /** The snapshot of a state that was loaded from {@code bytes}. */
  public static StateSnapshot of(ByteString bytes) {
    return new StateSnapshot(new Loaded(bytes));
  }

  /** The first call may take linear time. */
  public ByteString bytes() {
    return encoded.bytes();
  }

  public int size() {
    return encoded.size();
  }
}
