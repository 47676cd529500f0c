package io.roster.core.server;

import org.jspecify.annotations.Nullable;

final class States {

  private States() {}

  /** Rejects null early, while the stack trace still shows its source. */
  static void check(@Nullable Object state) {
    if (state == null) {
      throw new IllegalArgumentException("expected a state, got: null");
    }
  }
}
