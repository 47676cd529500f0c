package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;

/** A worker's state as it was at one moment. Thread-safe. */
public final class StateSnapshot {

  private final ByteString bytes;

  private StateSnapshot(ByteString bytes) {
    this.bytes = bytes;
  }

  /** The snapshot of a state that was loaded from {@code bytes}. */
  public static StateSnapshot of(ByteString bytes) {
    return new StateSnapshot(bytes);
  }

  public ByteString bytes() {
    return bytes;
  }

  public int size() {
    return bytes.size();
  }
}
