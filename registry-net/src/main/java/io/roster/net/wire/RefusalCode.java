package io.roster.net.wire;

/** Why a connection was refused. The names match those in {@code link.proto}. */
public enum RefusalCode {
  PROTOCOL,
  CLUSTER,
  COOKIE,
  CERTIFICATE,

  MALFORMED,
  /** A later incarnation is known. */
  STALE,
  /** Both nodes dialled, and the other dial wins. */
  CROSSED,
  SAME_NAME,
  /** Too many connections. */
  FULL,
  CLOSING,
  /** A relay cannot reach the target. */
  NO_ROUTE,
  /** A network error, a timeout or an unknown code. */
  OTHER;

  /** Whether every retry fails until the configuration changes. */
  public boolean isPermanent() {
    return switch (this) {
      case PROTOCOL, CLUSTER, COOKIE, CERTIFICATE, MALFORMED -> true;
      case STALE, CROSSED, SAME_NAME, FULL, CLOSING, NO_ROUTE, OTHER -> false;
    };
  }
}
