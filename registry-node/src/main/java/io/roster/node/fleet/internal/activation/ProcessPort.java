package io.roster.node.fleet.internal.activation;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.codec.Snapshot;
import io.roster.worker.WorkerContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link WorkerLoop} needs of the process that runs it. The first four methods are
 * thread-safe and do not block. The others are called in the process.
 */
public interface ProcessPort {
  /** Changes with each restart. */
  Pid pid();

  /** Whether messages to {@link #pid} reach the loop. That stays true during a restart. */
  boolean isAlive();

  /** Queues a task behind the messages in the mailbox, even if that is full. */
  void send(Runnable task);

  /** Ends the process shortly, even in a handler. */
  void killSoon(ExitReason reason);

  /** Whether the code that asks has outlasted its process. */
  boolean isKilled();

  boolean isMailboxEmpty();

  CallerPort callers();

  /** The context for a new instance of the user's server. */
  WorkerContext newContext();

  /** Converts an exception of the user's code to an exit reason, and reports a crash. */
  ExitReason reasonFor(Throwable thrown);

  /**
   * Exits after the current task. The process calls {@link UserServer#terminate}, and then {@link
   * WorkerLoop#onExit}, or {@link WorkerLoop#onMoved} too if it {@link WorkerLoop#isMoving}.
   *
   * @param thrown the exception that has caused the exit, if any
   */
  void exit(ExitReason reason, @Nullable Throwable thrown);

  /** Sets or cancels the server's own idle timeout. */
  default void setIdleTimeout(@Nullable Duration timeout) {}

  // For meters, traces and warnings

  /** Runs a handler for an item that has waited, and whose tracing span has therefore ended. */
  default <T> T traceLate(Object item, Callable<T> handler) throws Exception {
    return handler.call();
  }

  default void enterUserCode() {}

  default void leaveUserCode() {}

  /** Returns the start time for {@link #afterHandler}. */
  default long beforeHandler(Object item) {
    return 0;
  }

  /** The handler has succeeded. */
  default void afterHandler(Object item, long startNanos) {}

  default void onUnhandled(Object item) {}

  /** A step has ended with this row. */
  default void onRow(Snapshot row) {}

  // Pins

  /**
   * Whether a worker with an id held a timer, a subscription or anything else that would end with
   * its process, at the last {@link #onRow} or {@link #updatePin}. Thread-safe.
   */
  default boolean isPinned() {
    return false;
  }

  default void updatePin() {}

  /** Present if the running code has pinned the worker, and the node has no room for that. */
  default Optional<String> refuseNewPin() {
    return Optional.empty();
  }

  /** Why the state of a pinned worker must not grow. */
  default Optional<String> refuseGrowth() {
    return Optional.empty();
  }
}
