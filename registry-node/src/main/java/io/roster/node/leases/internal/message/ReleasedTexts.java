package io.roster.node.leases.internal.message;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;

/**
 * The adapter for released nodes and types, which have words where a code belongs. No other part of
 * the leases reads a text. Released nodes read these too, so they must not change.
 */
public final class ReleasedTexts {
  public static final String BY_HOLDER = "its holder closed it";
  public static final String BY_OPERATOR = "an operator ended it";
  public static final String NOT_RENEWED = "it was not renewed in time";

  /** Begins the reason of every other expiry. */
  public static final String EXPIRED = "it has expired";

  public static final String ORPHANED = EXPIRED + ", or its node has failed";
  public static final String CANCELLED = "a release has ended the wait";

  private ReleasedTexts() {}

  /** For an end that came without a code. */
  static EndCause causeOf(String reason) {
    return switch (reason) {
      case BY_HOLDER -> EndCause.CLOSED;
      case BY_OPERATOR -> EndCause.OPERATOR;
      case NOT_RENEWED -> EndCause.EXPIRED;
      default -> reason.startsWith(EXPIRED) ? EndCause.EXPIRED : EndCause.LOST;
    };
  }

  public static boolean isCancelled(RegistryReply reply) {
    return reply instanceof Failed failed && failed.detail().equals(CANCELLED);
  }
}
