package io.roster.node.leases.internal;

import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;

/** This node cannot tell which names exist. Another node may. */
public final class CannotKnowException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CannotKnowException(Failed refusal) {
    super(refusal.detail(), null, false, false);
  }

  public Failed refusal() {
    return new Failed(Problem.UNAVAILABLE, String.valueOf(getMessage()));
  }
}
