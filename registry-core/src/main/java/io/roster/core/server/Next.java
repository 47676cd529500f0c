package io.roster.core.server;

import io.roster.core.signal.ExitReason;
import java.time.Duration;

/** The result of a message handler. The state must not be null. */
public sealed interface Next<S> {

  record Proceed<S>(S state, Follow follow) implements Next<S> {
    public Proceed {
      States.check(state);
    }

    /** Sends {@code IdleTimeout} if no message arrives in time. */
    public Proceed<S> withIdleTimeout(Duration timeout) {
      return new Proceed<>(state, new Follow.IdleAfter(timeout));
    }

    /** Handles {@code message} before any message in the mailbox. */
    public Proceed<S> thenContinue(Object message) {
      return new Proceed<>(state, new Follow.Continue(message));
    }
  }

  record Unhandled<S>(S state) implements Next<S> {
    public Unhandled {
      States.check(state);
    }
  }

  record Stop<S>(ExitReason reason, S state) implements Next<S> {
    public Stop {
      States.check(state);
    }
  }

  static <S> Proceed<S> proceed(S state) {
    return new Proceed<>(state, Follow.NOTHING);
  }

  /** Continues and reports the message as unexpected. */
  static <S> Next<S> unhandled(S state) {
    return new Unhandled<>(state);
  }

  /** Calls {@link GenServer#terminate} and exits. */
  static <S> Next<S> stop(ExitReason reason, S state) {
    return new Stop<>(reason, state);
  }

  S state();
}
