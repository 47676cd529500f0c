package io.roster.core.internal.budget;

/** What one message has drawn for a {@link Backlog}. Thread-safe. */
public final class Charge {
  private final Backlog backlog;
  private final boolean isOverdraft;
  final Weight weight;

  /** Guarded by the backlog. */
  boolean isReleased;

  Charge(Backlog backlog, Weight weight, boolean isOverdraft) {
    this.backlog = backlog;
    this.weight = weight;
    this.isOverdraft = isOverdraft;
  }

  public long bytes() {
    return weight.bytes();
  }

  /** Whether the budget had no room for it. */
  public boolean isOverdraft() {
    return isOverdraft;
  }

  /** Idempotent. */
  public void release() {
    backlog.release(this);
  }
}
