package io.roster.net.internal.call;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallFailure;
import org.jspecify.annotations.Nullable;

/**
 * The causes of a failure that decide whether a call is repeated.
 *
 * <p>A {@link CallFailure} has no field for them, and released nodes and clients exchange them as
 * fixed phrases in its detail. These phrases are therefore part of the protocol. Only this class
 * writes and reads them.
 */
public enum FailureCode {
  /** The entry node is cut off or closed. Another one may take the call. */
  NODE_UNAVAILABLE,
  /** The call has run, and a repeat would not bring its reply either. */
  REPLY_UNUSABLE,
  /** The idempotency key belongs to another request. */
  KEY_REUSED,
  OTHER;

  /** The whole detail of {@link #KEY_REUSED}. */
  public static final String REUSED_KEY = "its key was used for another request";

  private static final String NODE = "node ";
  private static final String CUT_OFF = " is cut off from the nodes that run the workers";
  private static final String CLOSED = " is closed";
  private static final String UNUSABLE = "the call ran, but its reply cannot be ";

  /** The detail of a refusal by a node on the wrong side of a split. A cause may follow it. */
  public static String cutOff(NodeName node) {
    return NODE + node + CUT_OFF;
  }

  /** The whole detail of a refusal by a node that stops. */
  public static String closed(NodeName node) {
    return NODE + node + CLOSED;
  }

  /** {@code step} is a participle, such as "decoded". */
  public static CallFailure unusableReply(String step, @Nullable Object cause) {
    return new CallFailure.Unknown(UNUSABLE + step + ": " + cause);
  }

  public static FailureCode of(CallFailure failure) {
    return switch (failure) {
      case CallFailure.NotSent(String detail)
          when detail.contains(CUT_OFF) || (detail.startsWith(NODE) && detail.endsWith(CLOSED)) ->
          NODE_UNAVAILABLE;
      case CallFailure.NotSent(String detail) when detail.equals(REUSED_KEY) -> KEY_REUSED;
      case CallFailure.Unknown(String detail) when detail.startsWith(UNUSABLE) -> REPLY_UNUSABLE;
      default -> OTHER;
    };
  }
}
