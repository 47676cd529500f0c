package io.roster.net.wire;

/** Why a connection is not taken. */
public enum RefusalCode {
  /** No protocol version in common. */
  PROTOCOL,
  /** Another cluster's name. */
  CLUSTER,
  /** The cookie is not the cluster's. */
  COOKIE,
  /** No certificate that fits, or none where one is needed. */
  CERTIFICATE,

  /** Not the message that belongs here. */
  MALFORMED,
  /** A later start of the dialler is known. */
  STALE,
  /** Both dialled at once, and the other dial goes on. */
  CROSSED,
  /** The dialler has the name of the node it dialled. */
  SAME_NAME,
  /** Too many connections. */
  FULL,
  /** The node is closing. */
  CLOSING,
  /** A relay cannot reach the target. */
  NO_ROUTE,
  /** A code that this version does not know. */
  OTHER;

  /** Whether another try fails for the same reason until somebody changes an option. */
  public boolean isLasting() {
    return switch (this) {
      case PROTOCOL, CLUSTER, COOKIE, CERTIFICATE, MALFORMED -> true;
      case STALE, CROSSED, SAME_NAME, FULL, CLOSING, NO_ROUTE, OTHER -> false;
    };
  }
}
