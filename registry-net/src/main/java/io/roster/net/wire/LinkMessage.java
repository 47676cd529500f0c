package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Optional;

/** The messages on one connection. {@code link.proto} documents their fields. */
public sealed interface LinkMessage {

  record Hello(
      int protocolMin,
      int protocolMax,
      String cluster,
      Dialler dialler,
      LaneInfo laneInfo,
      ByteString nonce,
      Route route,
      int frameBytesMax)
      implements LinkMessage {}

  record Challenge(int protocol, String cluster, NodeId node, ByteString nonce, int frameBytesMax)
      implements LinkMessage {}

  record Proof(ByteString mac) implements LinkMessage {}

  record Accepted(ByteString mac) implements LinkMessage {}

  record Refused(RefusalCode code, String detail) implements LinkMessage {}

  record Heartbeat() implements LinkMessage {}

  /** The last frame on a connection whose lane continues on a {@link Route.Shortcut}. */
  record Switch() implements LinkMessage {}

  record Goodbye(String detail) implements LinkMessage {}

  record Data(int feature, ByteString payload) implements LinkMessage {}

  /** How a connection reaches its target. */
  sealed interface Route {

    record Direct() implements Route {}

    record Via(NodeName relay) implements Route {}

    /** Asks the receiver to relay to {@code target}, through at most {@code relaysLeft} others. */
    record Onward(NodeName target, int relaysLeft) implements Route {}

    /** A direct connection that replaces the relayed one of the same link and lane. */
    record Shortcut() implements Route {}
  }

  /** The connecting side. */
  sealed interface Dialler {

    record Node(NodeId id) implements Dialler {}

    record Client(String label) implements Dialler {}
  }

  /**
   * Assigns a connection to a link.
   *
   * @param lane zero is the control lane
   * @param lostLink the last link dialled by the receiver that the sender has closed
   */
  record LaneInfo(long link, int lane, int lanes, Optional<Long> lostLink) {

    public boolean isData() {
      return lane > 0;
    }
  }
}
