package io.roster.core.process;

import io.roster.core.identity.Pid;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** A start that may not have finished yet. {@code H} is the handle that it returns. Thread-safe. */
public interface PendingStart<H> {

  /** The starting process, which may already have exited. */
  Pid pid();

  Optional<StartResult<H>> outcome();

  /** Calls {@code action} once, on the completing thread or now. It must not block. */
  void whenDone(Consumer<StartResult<H>> action);

  /** Converts the handle. */
  <T> PendingStart<T> map(Function<H, T> mapper);

  /** Waits for the result. An interrupt kills a waiting process. */
  StartResult<H> await();

  /** Like {@link #await()}, but returns empty on timeout. */
  Optional<StartResult<H>> await(Duration timeout);
}
