package io.roster.node.fleet.internal.store;

import org.jspecify.annotations.Nullable;

/** The store did not answer. The message is one line for operators, without any password. */
public final class StoreException extends Exception {

  private final boolean mayHaveApplied;

  public StoreException(String message, boolean mayHaveApplied, @Nullable Throwable cause) {
    super(message, cause);
    this.mayHaveApplied = mayHaveApplied;
  }

  /** False only if nothing was sent. Otherwise any part of the request may apply, even later. */
  public boolean mayHaveApplied() {
    return mayHaveApplied;
  }
}
