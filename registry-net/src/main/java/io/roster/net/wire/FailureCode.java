package io.roster.net.wire;

/**
 * What a client must know about a failure to decide whether it repeats a call. The names match
 * those in {@code client.proto}.
 */
public enum FailureCode {
  /** The entry node is cut off or closed. Another one may take the call. */
  NODE_UNAVAILABLE,
  /** The call has run, and a repeat would not bring its reply either. */
  REPLY_UNUSABLE,
  /** The kind of the failure says all. */
  OTHER
}
