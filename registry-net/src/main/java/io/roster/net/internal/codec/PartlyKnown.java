package io.roster.net.internal.codec;

import com.google.protobuf.ByteString;

/** An encoded state with components that other code has stored, and that its type lacks. */
public interface PartlyKnown extends Snapshot {

  /** Describes the unknown components too. */
  ByteString layout();

  /** Whether {@code other} has each of the unknown values as well. */
  boolean addsNothingTo(Snapshot other);
}
