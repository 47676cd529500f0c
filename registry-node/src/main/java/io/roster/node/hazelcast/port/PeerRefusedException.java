package io.roster.node.hazelcast.port;

import java.io.IOException;

/** One end of a new connection refused the other. The message is the reason. */
final class PeerRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  final boolean isByPeer;

  private PeerRefusedException(String reason, boolean isByPeer) {
    super(reason);
    this.isByPeer = isByPeer;
  }

  static PeerRefusedException of(String reason) {
    return new PeerRefusedException(reason, false);
  }

  static PeerRefusedException byPeer(String reason) {
    return new PeerRefusedException(reason, true);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
