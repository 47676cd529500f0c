package io.roster.core.internal.budget;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The bytes that one queue has drawn from the {@link ByteBudget}. Thread-safe. */
public final class Backlog implements AutoCloseable {
  /** The first message needs only this much room, so that one of any size fits. */
  private static final int FIRST_BYTES_MAX = 32 << 10;

  private final ByteBudget budget;
  private final String kind;
  private final Supplier<String> name;
  private final Consumer<Backlog> onEmpty;

  // Guarded by this.
  private long admitted;
  private long overdraft;
  private long refused;

  /** The charges with shared bytes, and their sum. Null while there are none. */
  private @Nullable Set<Charge> sharing;

  private long shared;
  private boolean isListed;
  private boolean isClosed;

  Backlog(ByteBudget budget, String kind, Supplier<String> name, Consumer<Backlog> onEmpty) {
    this.onEmpty = onEmpty;
    this.budget = budget;
    this.kind = kind;
    this.name = name;
  }

  public synchronized long bytes() {
    return admitted + overdraft + shared;
  }

  /** Whether {@link #tryAdd} would succeed. For work that can wait elsewhere. */
  public synchronized boolean hasRoom(long bytes) {
    long needed = bytes() <= ByteBudget.SMALL_BYTES ? Math.min(bytes, FIRST_BYTES_MAX) : bytes;
    return budget.fits(overdraft + needed, bytes() + needed);
  }

  /**
   * A first message that is too large is an overdraft, or it would shut out all others, and itself
   * from its next queue. Further ones are not, so that they stop at the limit.
   */
  private boolean overdraws(long bytes) {
    return !budget.fits(overdraft + bytes, bytes() + bytes)
        && (budget.overdraftBytes() < 2 * bytes || !hasRoom(bytes));
  }

  /** Draws {@code bytes}, or counts a refusal. */
  public synchronized boolean tryAdd(long bytes) {
    boolean hasRoom = hasRoom(bytes);
    if (hasRoom) {
      add(bytes);
    } else {
      onRefused();
    }
    return hasRoom;
  }

  /** Draws {@code bytes} for something that cannot be refused. */
  public synchronized void add(long bytes) {
    long fitting = overdraws(bytes) ? 0 : bytes;
    change(fitting, bytes - fitting);
  }

  public synchronized void release(long bytes) {
    long repaid = Math.min(bytes, overdraft);
    change(-Math.min(admitted, bytes - repaid), -repaid);
  }

  synchronized void release(Charge charge) {
    if (charge.isReleased) {
      return;
    }
    charge.isReleased = true;
    Weight weight = charge.weight;
    if (sharing != null && sharing.remove(charge)) {
      sharing = sharing.isEmpty() ? null : sharing;
      shared -= weight.sharedBytes();
      budget.shared.release(weight);
    }
    release(weight.bytes() - weight.sharedBytes());
  }

  /** Charges a message if it fits. Otherwise the caller follows with {@link #onRefused}. */
  public synchronized @Nullable Charge offer(Weight weight) {
    boolean hasRoom = hasRoom(weight.bytes());
    return hasRoom || (weight.isLocal() && !budget.isHeapTight()) ? charge(weight) : null;
  }

  /** Charges a message, or counts a refusal. */
  public @Nullable Charge tryCharge(Weight weight) {
    Charge charge = offer(weight);
    if (charge == null) {
      onRefused();
    }
    return charge;
  }

  /** Charges a message that cannot be refused. */
  public synchronized Charge charge(Weight weight) {
    boolean isOverdraft = overdraws(weight.bytes());
    var charge = new Charge(this, weight, isOverdraft);
    if (weight.sharedBytes() > 0 && !isClosed) {
      sharing = sharing == null ? new HashSet<>() : sharing;
      sharing.add(charge);
      shared += weight.sharedBytes();
      budget.shared.hold(weight, isOverdraft);
    }
    long own = weight.bytes() - weight.sharedBytes();
    change(isOverdraft ? 0 : own, isOverdraft ? own : 0);
    return charge;
  }

  public synchronized void onRefused() {
    refused++;
    budget.onRefused();
    if (bytes() == 0) {
      onEmpty.accept(this);
    }
  }

  /** Releases everything. Later calls draw and release nothing. */
  @Override
  public synchronized void close() {
    if (sharing != null) {
      List.copyOf(sharing).forEach(this::release);
    }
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
      var unused = isListed ? budget.listed.add(this) : budget.listed.remove(this);
    }
    if (bytes() == 0) {
      onEmpty.accept(this);
    }
  }

  ByteBudget.Entry describe(long bytes) {
    String text = name.get(); // may take other locks
    synchronized (this) {
      return new ByteBudget.Entry(kind, text, bytes, refused);
    }
  }
}
