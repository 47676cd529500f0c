package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;

/**
 * A frame to be sent.
 *
 * @param feature {@link #ENCODED} if the payload is a whole frame
 * @param key frames with equal keys stay in order
 */
record Outgoing(int feature, ByteString payload, long key, Urgency urgency) {
  static final int ENCODED = -1;

  /** The key of a frame that overtakes no other. */
  static final long BEHIND_ALL = Long.MIN_VALUE;

  /** Larger payloads are queued without a copy, and smaller ones may overtake them. */
  static final int LARGE_BYTES = 16 << 10;

  /** The objects around a payload while it waits in a {@link FairQueue}. */
  private static final int OVERHEAD_BYTES = 128;

  /** When a frame is refused. {@link SendBacklog} has the rules for the budget. */
  enum Urgency {
    /** For a client. It leaves a quarter of the buffer free. */
    PUBLICATION,
    /** It must fit into the buffer, which has a reserve for small ones. */
    MESSAGE,
    /** It must fit into the buffer, but not into the budget. */
    CONTROL,
    /** It must fit into the budget, but not into the buffer. */
    REPLY,
    /** It needs no room. The connection closes if it is refused. */
    VITAL
  }

  boolean isLarge() {
    return payload.size() > LARGE_BYTES;
  }

  long heapBytes() {
    return (long) payload.size() + OVERHEAD_BYTES;
  }
}
