package io.roster.node.fleet.internal.activation;

import com.google.common.base.Ascii;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.internal.text.Words;
import org.jspecify.annotations.Nullable;

/**
 * Why an {@link Activation} ends, and what that does to its row.
 *
 * @param deletes whether the worker ends for good
 * @param isCutOff whether it has lost the right to write
 * @param successor its process on another node, in a planned move
 */
public record Ending(
    ExitReason reason, boolean deletes, boolean isCutOff, @Nullable Pid successor) {
  public static final ExitReason PASSIVATED = new ExitReason.Shutdown("passivated");
  public static final ExitReason STOPPED = new ExitReason.Shutdown("no longer desired");
  public static final ExitReason REPLACED = WorkingSide.REPLACED;
  public static final ExitReason QUORUM_LOST = WorkingSide.QUORUM_LOST;

  private static final int REASON_CHARS_MAX = 1_000;

  /** A short text for logs, callers and dead letters. */
  public static String describe(ExitReason reason) {
    String text = reason instanceof ExitReason.Crashed crash ? crash.summary() : Words.of(reason);
    return Ascii.truncate(text, REASON_CHARS_MAX, "...");
  }

  Ending deleting() {
    return new Ending(reason, true, isCutOff, successor);
  }

  Ending cutOff(ExitReason why) {
    return new Ending(why, deletes, true, successor);
  }

  Ending movingTo(Pid next) {
    return new Ending(reason, deletes, isCutOff, next);
  }

  boolean isStop() {
    return reason.equals(STOPPED);
  }
}
