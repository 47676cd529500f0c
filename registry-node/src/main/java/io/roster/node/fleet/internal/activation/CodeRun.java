package io.roster.node.fleet.internal.activation;

import org.jspecify.annotations.Nullable;

/** One run of a worker's start or handler, and what it has done besides its state and output. */
public final class CodeRun {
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
