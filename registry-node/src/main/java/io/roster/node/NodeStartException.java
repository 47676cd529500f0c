package io.roster.node;

/** A node could not start. The message is written for the operator. */
public final class NodeStartException extends Exception {

  private static final long serialVersionUID = 1L;

  NodeStartException(String message, Throwable cause) {
    super(message, cause);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
