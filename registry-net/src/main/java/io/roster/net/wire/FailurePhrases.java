package io.roster.net.wire;

import io.roster.core.identity.NodeName;
import io.roster.core.server.CallFailure;

/**
 * The texts by which nodes and clients without {@link ClusterFeature#FAILURE_CODES} recognize the
 * cause of a failure. They must not change while that constant exists, and this class goes with it.
 */
public final class FailurePhrases {

  /** The whole detail of a refused idempotency key. */
  public static final String REUSED_KEY = "its key was used for another request";

  private static final String NODE = "node ";
  private static final String CUT_OFF = " is cut off from the nodes that run the workers";
  private static final String CLOSED = " is closed";
  private static final String UNUSABLE = "the call ran, but its reply cannot be ";

  private FailurePhrases() {}

  /** The detail of a refusal by a node on the wrong side of a split. A cause may follow it. */
  public static String cutOff(NodeName node) {
    return NODE + node + CUT_OFF;
  }

  /** The whole detail of a refusal by a node that stops. */
  public static String closed(NodeName node) {
    return NODE + node + CLOSED;
  }

  /** {@code step} is a participle, such as "decoded". */
  static String unusableReply(String step) {
    return UNUSABLE + step;
  }

  /** For a failure that came without a code. */
  static FailureCode codeOf(CallFailure failure) {
    return switch (failure) {
      case CallFailure.NotSent(String detail)
          when detail.contains(CUT_OFF) || (detail.startsWith(NODE) && detail.endsWith(CLOSED)) ->
          FailureCode.NODE_UNAVAILABLE;
      case CallFailure.Unknown(String detail) when detail.startsWith(UNUSABLE) ->
          FailureCode.REPLY_UNUSABLE;
      default -> FailureCode.OTHER;
    };
  }
}
