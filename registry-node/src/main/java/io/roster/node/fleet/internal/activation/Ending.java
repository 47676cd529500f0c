package io.roster.node.fleet.internal.activation;

import com.google.common.base.Ascii;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.ExitReason.QuorumLost;
import io.roster.core.signal.ExitReason.Shutdown;
import io.roster.core.supervisor.Restart;
import io.roster.node.common.internal.Words;
import org.jspecify.annotations.Nullable;

/**
 * Why an {@link Activation} ends, and what that does to its row.
 *
 * @param reason what monitors and {@code terminate} get. A handler can return any reason, so the
 *     engine decides by the {@code cause}
 * @param deletes whether the worker ends for good
 * @param isCutOff whether it has lost the right to write
 * @param successor its process on another node, in a planned move
 */
public record Ending(
    Cause cause, ExitReason reason, boolean deletes, boolean isCutOff, @Nullable Pid successor) {
  public enum Cause {
    PASSIVATED,
    STOPPED,
    /** Another node may run the worker. */
    REPLACED,
    QUORUM_LOST,
    /** Includes every exit that the worker's own code causes. */
    OTHER
  }

  public static final Ending PASSIVATED = of(Cause.PASSIVATED, new Shutdown("passivated"));
  public static final Ending STOPPED = of(Cause.STOPPED, new Shutdown("no longer desired"));
  public static final Ending REPLACED = of(Cause.REPLACED, new Shutdown("replaced"));
  public static final Ending QUORUM_LOST = of(Cause.QUORUM_LOST, new QuorumLost("workers"));

  private static final int REASON_CHARS_MAX = 1_000;

  public static Ending of(ExitReason reason) {
    return of(Cause.OTHER, reason);
  }

  private static Ending of(Cause cause, ExitReason reason) {
    return new Ending(cause, reason, false, false, null);
  }

  /** Deletes the worker if it must not restart after this exit. */
  static Ending byRule(Restart restart, ExitReason reason) {
    return switch (restart) {
      case PERMANENT -> of(reason);
      case TRANSIENT -> of(reason).deletingIf(reason instanceof ExitReason.Normal);
      case TEMPORARY -> of(reason).deletingIf(!reason.isRelinquished());
    };
  }

  /** A short text for logs, callers and dead letters. */
  public static String describe(ExitReason reason) {
    String text = reason instanceof ExitReason.Crashed crash ? crash.summary() : Words.of(reason);
    return Ascii.truncate(text, REASON_CHARS_MAX, "...");
  }

  /** A kill, or an exception in {@code terminate}, overrides the planned cause. */
  @SuppressWarnings("ReferenceEquality") // other code can exit with the same text
  Ending afterExit(ExitReason actual) {
    return actual == reason ? this : of(actual);
  }

  Ending deletingIf(boolean isFinal) {
    return new Ending(cause, reason, deletes || isFinal, isCutOff, successor);
  }

  Ending cutOff(Ending why) {
    return new Ending(why.cause, why.reason, deletes, true, successor);
  }

  Ending movingTo(Pid next) {
    return new Ending(cause, reason, deletes, isCutOff, next);
  }

  boolean isStop() {
    return cause == Cause.STOPPED;
  }
}
