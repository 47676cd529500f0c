package io.roster.core.server;

import io.roster.core.signal.ExitReason;
import java.time.Duration;

/** The result of {@link GenServer#init}. The state must not be null. */
public sealed interface Init<S> {

  record Ok<S>(S state, Follow follow) implements Init<S> {
    public Ok {
      States.check(state);
    }

    /** Sends {@code IdleTimeout} if no message arrives in time. */
    public Ok<S> withIdleTimeout(Duration timeout) {
      return new Ok<>(state, new Follow.IdleAfter(timeout));
    }

    /** Handles {@code message} before any message in the mailbox. */
    public Ok<S> thenContinue(Object message) {
      return new Ok<>(state, new Follow.Continue(message));
    }
  }

  record Ignore<S>() implements Init<S> {}

  record Stop<S>(ExitReason reason) implements Init<S> {
    public Stop {
      ExitReason.check(reason);
    }
  }

  record Fail<S>(ExitReason reason) implements Init<S> {
    public Fail {
      ExitReason.check(reason);
    }
  }

  static <S> Ok<S> ok(S state) {
    return new Ok<>(state, Follow.NOTHING);
  }

  /** Does not start, without an error. A supervisor keeps the child specification. */
  static <S> Init<S> ignore() {
    return new Ignore<>();
  }

  /** Fails the start. The process exits normally, so linked processes keep running. */
  static <S> Init<S> fail(ExitReason reason) {
    return new Fail<>(reason);
  }

  /** Fails the start and exits with {@code reason}, which also stops a linked starter. */
  static <S> Init<S> stop(ExitReason reason) {
    return new Stop<>(reason);
  }
}
