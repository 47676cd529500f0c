package io.roster.core.server;

import java.time.Duration;

/** What a server does after {@code init} or a handler returns. */
public sealed interface Follow {

  Follow NOTHING = new Nothing();

  /** Waits for the next message. */
  record Nothing() implements Follow {}

  /** Sends {@code IdleTimeout} if no message arrives in time. */
  record IdleAfter(Duration timeout) implements Follow {
    public IdleAfter {
      if (timeout.isNegative()) {
        throw new IllegalArgumentException(
            "expected an idle timeout of zero or more, got: " + timeout);
      }
    }
  }

  /** Handles {@code message} before any message in the mailbox. */
  record Continue(Object message) implements Follow {}
}
