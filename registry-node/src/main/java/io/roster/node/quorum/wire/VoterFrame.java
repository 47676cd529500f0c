package io.roster.node.quorum.wire;

import com.google.protobuf.ByteString;
import io.roster.net.wire.WireException;

/**
 * The protocols of a cluster with voters. They share the feature {@code NAMES}, and their frames
 * begin with a byte that cannot begin a Protobuf message.
 */
public enum VoterFrame {
  QUORUM(1),
  LOG(2),
  HANDOVER(3);

  private final byte tag;

  VoterFrame(int tag) {
    this.tag = (byte) tag;
  }

  public static boolean matchesAny(ByteString frame) {
    return QUORUM.matches(frame) || LOG.matches(frame) || HANDOVER.matches(frame);
  }

  public boolean matches(ByteString frame) {
    return !frame.isEmpty() && frame.byteAt(0) == tag;
  }

  public ByteString wrap(ByteString message) {
    return ByteString.copyFrom(new byte[] {tag}).concat(message);
  }

  public ByteString unwrap(ByteString frame) throws WireException {
    if (!matches(frame)) {
      throw new WireException("expected a frame of the kind " + this + ", got: another");
    }
    return frame.substring(1);
  }
}
