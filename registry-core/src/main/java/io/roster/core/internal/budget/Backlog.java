package io.roster.core.internal.budget;

import java.util.function.Supplier;

/** The bytes that one queue has drawn from the {@link ByteBudget}. Thread-safe. */
public final class Backlog implements AutoCloseable {
  /** The first message needs only this much room, so that one of any size fits. */
  private static final int FIRST_BYTES_MAX = 32 << 10;

  private final ByteBudget budget;
  private final String kind;
  private final Supplier<String> name;

  // Guarded by this.
  private long admitted;
  private long overdraft;
  private long refused;
  private boolean isListed;
  private boolean isClosed;

  Backlog(ByteBudget budget, String kind, Supplier<String> name) {
    this.budget = budget;
    this.kind = kind;
    this.name = name;
  }

  public synchronized long bytes() {
    return admitted + overdraft;
  }

  /** Whether {@link #tryAdd} would succeed. For work that can wait elsewhere. */
  public synchronized boolean hasRoom(long bytes) {
    long needed = bytes() <= ByteBudget.SMALL_BYTES ? Math.min(bytes, FIRST_BYTES_MAX) : bytes;
    return budget.fits(overdraft + needed, bytes() + needed);
  }

  /** Draws {@code bytes}, or counts a refusal. */
  public synchronized boolean tryAdd(long bytes) {
    boolean hasRoom = hasRoom(bytes);
    if (hasRoom) {
      change(bytes, 0);
    } else {
      refused++;
      budget.onRefused();
    }
    return hasRoom;
  }

  /** Draws {@code bytes} for something that cannot be refused. */
  public synchronized void add(long bytes) {
    long fitting = hasRoom(bytes) ? bytes : 0;
    change(fitting, bytes - fitting);
  }

  public synchronized void release(long bytes) {
    long repaid = Math.min(bytes, overdraft);
    change(-Math.min(admitted, bytes - repaid), -repaid);
  }

  /** Releases everything. Later calls draw and release nothing. */
  @Override
  public synchronized void close() {
    release(bytes());
    isClosed = true;
  }

  private void change(long toAdmitted, long toOverdraft) {
    if (isClosed) {
      return;
    }
    admitted += toAdmitted;
    overdraft += toOverdraft;
    budget.count(toAdmitted, false);
    budget.count(toOverdraft, true);
    if (isListed != (bytes() > FIRST_BYTES_MAX)) {
      isListed = !isListed;
      var _ = isListed ? budget.listed.add(this) : budget.listed.remove(this);
    }
  }

  ByteBudget.Entry describe(long bytes) {
    String text = name.get(); // may take other locks
    synchronized (this) {
      return new ByteBudget.Entry(kind, text, bytes, refused);
    }
  }
}
