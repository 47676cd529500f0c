package io.roster.net.membership.internal.crypto;

/** Why received bytes were dropped. They are counted and get no reply. */
public enum Rejection {
  TRUNCATED,
  /** Another protocol or version, or plaintext where encryption is required. */
  NOT_GOSSIP,
  UNKNOWN_KEY,
  /** Failed authentication: modified, fabricated or from another cluster. */
  FORGED,
  /** A duplicate, or older than the replay window. */
  REPLAYED,
  /** Plaintext from another cluster. */
  OTHER_CLUSTER,
  /** Authentic, but invalid or out of order. */
  MALFORMED,
  /** A rumor or entry of an unknown type. The rest of the message was processed. */
  LATER_VERSION,
  OVERSIZED
}
