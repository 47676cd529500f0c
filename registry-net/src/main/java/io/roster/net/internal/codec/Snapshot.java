package io.roster.net.internal.codec;

import com.google.protobuf.ByteString;

/** An encoded state. Thread-safe. */
public interface Snapshot {

  /** The first call may take linear time. */
  ByteString bytes();

  int size();
}
