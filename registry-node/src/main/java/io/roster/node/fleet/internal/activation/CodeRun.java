package io.roster.node.fleet.internal.activation;

import org.jspecify.annotations.Nullable;

/** One run of a worker's start or handler, and what it has done besides its state and output. */
public final class CodeRun {
  /** What has caused a message or signal to a worker. It decides what a restart keeps. */
  public enum Origin {
    /** Another process, or the worker while it handled such a message. A restart keeps it. */
    OTHERS,

    /**
     * A timer, a monitor, a link, or a message that the worker sent to itself at its start or while
     * it handled one of these. The next start sets them off again, so keeping them would double a
     * loop.
     */
    PROCESS,

    /** The continuation of {@code init}. Its failure is that of the start. */
    INIT
  }

  final Origin origin;

  /** Whether it has done something through Roster that cannot be undone. */
  volatile boolean hasEffects;

  /** Whether the state from before one of its continuations has been accepted. */
  boolean hasAcceptedPart;

  /** Why one of its calls was kept from leaving. It is then refused, whatever it does next. */
  @Nullable String refusal;

  /** Why its reply cannot be sent. It then fails. */
  @Nullable String excess;

  private boolean isUndone;

  CodeRun(Origin origin) {
    this.origin = origin;
  }

  public Origin origin() {
    return origin;
  }

  /** Thread-safe. */
  public void onEffect() {
    hasEffects = true;
  }

  public void onReplyTooLarge(String reason) {
    excess = reason;
  }

  void undo() {
    isUndone = true;
  }

  /** If so, the process drops the messages and timers that this run has sent to it. */
  public boolean isUndone() {
    return isUndone;
  }
}
