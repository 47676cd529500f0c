package io.roster.node.leases.internal.message;

/** Why a lease has ended. Nodes send only the reason in words, so these words must not change. */
public enum EndCause {
  CLOSED,
  EXPIRED,
  OPERATOR,
  /** It lost a name, or its process was stopped. */
  LOST;

  public static final String BY_HOLDER = "its holder closed it";
  public static final String BY_OPERATOR = "an operator ended it";
  public static final String NOT_RENEWED = "it was not renewed in time";

  public static EndCause of(String reason) {
    return switch (reason) {
      case BY_HOLDER -> CLOSED;
      case BY_OPERATOR -> OPERATOR;
      case NOT_RENEWED -> EXPIRED;
      default -> reason.startsWith("it has expired") ? EXPIRED : LOST;
    };
  }
}
