package io.roster.node;

import org.jspecify.annotations.Nullable;

/** A node could not start. The message is written for the operator. */
public final class NodeStartException extends Exception {

  private static final long serialVersionUID = 1L;

  NodeStartException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
