package io.roster.node.leases.internal;

import com.google.common.base.Stopwatch;
import com.google.common.base.Suppliers;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.NameSpan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch: a snapshot, and then changes. One thread at a time may read it, and any may close it.
 *
 * <p>It remembers only which names have changed, and looks them up when the reader asks. So a slow
 * reader costs little, and never gets a state that is older than the snapshot's.
 *
 * <p>Without {@link Certainty}, a name that is missing stays unread, and other changes go on. The
 * watch ends if the doubt lasts, unless a sick node is the cause.
 */
public final class NameFeed implements AutoCloseable {
  private static final int CHANGED_MAX = 65_536;
  static final int PART_BYTES = 128 << 10;

  /** A snapshot up to this size does not wait for its turn. */
  static final int SMALL_BYTES = 16 << 10;

  record Snapshot(Supplier<Iterator<Claim>> claims, BooleanSupplier isDoubted) {}

  private final GlobalNames names;
  private final BooleanSupplier isSnapshotDoubted;
  private final Certainty certainty;
  private final Supplier<Iterator<Claim>> snapshot;
  private final Consumer<NameFeed> onEnd;
  private final Allowance room;
  private final ListTurns turns;

  // Guarded by this.
  private final SequencedSet<String> changed = new LinkedHashSet<>();
  private @Nullable Failed end;
  private Runnable onUnread = this::notifyAll;

  /** Confined to the reader. */
  private boolean isSynced;

  /** Since when missing names are held back. Only the reader writes it. */
  private volatile @Nullable Stopwatch doubt;

  /** A large part of the snapshot is read with one of {@code turns}. */
  NameFeed(
      ByteBudget budget,
      GlobalNames names,
      Certainty certainty,
      Snapshot snapshot,
      ListTurns turns,
      Consumer<NameFeed> onEnd) {
    this.turns = turns;
    this.names = names;
    this.certainty = certainty;
    this.snapshot = Suppliers.memoize(snapshot.claims::get);
    isSnapshotDoubted = snapshot.isDoubted;
    this.onEnd = onEnd;
    room = roomForChanges(budget);
  }

  static Allowance roomForChanges(ByteBudget budget) {
    return new Allowance(budget, CHANGED_MAX, "unread changes of a watch");
  }

  /**
   * Returns the next part of the snapshot, or waits for changes.
   *
   * @return {@code Changes}, which are empty after the wait; or {@code Failed} if the watch has
   *     ended
   */
  public RegistryReply next(Duration wait) throws InterruptedException {
    return next(wait, PART_BYTES);
  }

  RegistryReply next(Duration wait, int bytesMax) throws InterruptedException {
    if (isSynced) {
      awaitChanges(wait);
    } else {
      certainty.await(isSnapshotDoubted);
    }
    return read(bytesMax);
  }

  /** Waits until a {@link #read} after the snapshot may find something. */
  void awaitChanges(Duration wait) throws InterruptedException {
    if (doubt != null) {
      Thread.sleep(Certainty.POLL);
    }
    awaitUnread(wait);
  }

  /** Like {@link #next}, but after the snapshot it does not block. */
  RegistryReply read(int bytesMax) {
    Failed failure = failure();
    if (failure != null) {
      return failure;
    }
    RegistryReply part = isSynced ? certainChanges(bytesMax) : certainSnapshot(bytesMax);
    signalIfUnread();
    // The table of a node that stops loses names that still exist.
    return Objects.requireNonNullElse(failure(), part);
  }

  /** For a reader that has read the names itself. Returns false if the watch has ended. */
  boolean skipSnapshot() {
    isSynced = failure() == null;
    return isSynced;
  }

  /** Whether missing names are held back, so that reading again at once would find nothing. */
  boolean isInDoubt() {
    return doubt != null;
  }

  /** For a reader that does not wait here. {@code listener} also learns of the end. */
  synchronized void onUnread(Runnable listener) {
    onUnread = listener;
    signalIfUnread();
  }

  private synchronized void signalIfUnread() {
    if (end != null || !changed.isEmpty()) {
      onUnread.run();
    }
  }

  synchronized @Nullable Failed failure() {
    return end;
  }

  private RegistryReply certainSnapshot(int bytesMax) {
    if (!maySnapshot()) {
      return giveUp();
    }
    Changes part = readSnapshot(bytesMax);
    return maySnapshot() ? part : giveUp();
  }

  /** A death since the wait in {@link #next} matters only if the watch covers that node's names. */
  private boolean maySnapshot() {
    return certainty.isInformed() && !isSnapshotDoubted.getAsBoolean();
  }

  private RegistryReply certainChanges(int bytesMax) {
    boolean wasCertain = certainty.isCertain();
    Changes part = readChanges(bytesMax);
    boolean isCertain = wasCertain && certainty.isCertain();
    if (!isCertain && !certainty.hasQuorum()) {
      return giveUp();
    }
    var gone = new ArrayList<String>();
    for (String name : part.unregistered()) {
      // Looks again, because the doubt also ends when the name returns.
      if (isCertain && !certainty.doubts(NameSpan.of(name)) && names.claim(name).isEmpty()) {
        gone.add(name);
      } else {
        onChange(name);
      }
    }
    if (gone.size() == part.unregistered().size()) {
      doubt = isCertain ? null : doubt;
    } else if (doubt == null || (isCertain && certainty.blamesAnother())) {
      doubt = Stopwatch.createStarted();
    } else if (doubt.elapsed().compareTo(Certainty.DOUBT_MAX) > 0) {
      return giveUp();
    }
    return new Changes(part.registered(), gone, true);
  }

  private Failed giveUp() {
    Failed reason = certainty.refusal();
    end(reason);
    return reason;
  }

  private synchronized void awaitUnread(Duration wait) throws InterruptedException {
    long deadline = System.nanoTime() + wait.toNanos();
    for (long nanos = wait.toNanos();
        end == null && changed.isEmpty() && nanos > 0;
        nanos = deadline - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    }
  }

  private Changes readSnapshot(int bytesMax) {
    Iterator<Claim> claims = snapshot.get();
    var entries = new ArrayList<>(take(claims, SMALL_BYTES));
    if (claims.hasNext()) {
      entries.addAll(turns.take(() -> take(claims, bytesMax - SMALL_BYTES)));
    }
    isSynced = !claims.hasNext();
    return new Changes(entries, List.of(), isSynced);
  }

  static List<RegistryReply.Entry> take(Iterator<Claim> claims, int bytesMax) {
    var entries = new ArrayList<RegistryReply.Entry>();
    for (int bytes = 0; bytes < bytesMax && claims.hasNext(); ) {
      Claim claim = claims.next();
      entries.add(entry(claim));
      bytes += LeasedName.bytes(claim.name().value(), claim.metadata());
    }
    return entries;
  }

  private Changes readChanges(int bytesMax) {
    var registered = new ArrayList<RegistryReply.Entry>();
    var unregistered = new ArrayList<String>();
    // Only those that are there now, because a name must not occur twice in one part.
    int bytes = 0;
    for (int left = unread(); left > 0 && bytes < bytesMax; left--) {
      String name = poll();
      if (name == null) {
        break;
      }
      Optional<Claim> claim = names.claim(name);
      claim.map(NameFeed::entry).ifPresentOrElse(registered::add, () -> unregistered.add(name));
      bytes += LeasedName.bytes(name, claim.map(Claim::metadata).orElse(Map.of()));
    }
    return new Changes(registered, unregistered, true);
  }

  static int bytes(Changes part) {
    int bytes = 0;
    for (RegistryReply.Entry entry : part.registered()) {
      bytes += LeasedName.bytes(entry.name(), entry.metadata());
    }
    for (String name : part.unregistered()) {
      bytes += LeasedName.bytes(name, Map.of());
    }
    return bytes;
  }

  static RegistryReply.Entry entry(Claim claim) {
    return new RegistryReply.Entry(claim.name().value(), claim.owner(), claim.metadata());
  }

  private synchronized int unread() {
    return changed.size();
  }

  private synchronized @Nullable String poll() {
    if (changed.isEmpty()) {
      return null;
    }
    room.giveBack(bytes(changed.getFirst()));
    return changed.removeFirst();
  }

  synchronized void onChange(String name) {
    if (end == null && !changed.contains(name)) {
      room.take(bytes(name)).ifPresentOrElse(this::end, () -> changed.add(name));
      onUnread.run();
    }
  }

  private static int bytes(String name) {
    return 96 + 2 * name.length();
  }

  synchronized void end(Failed reason) {
    if (end == null) {
      end = reason;
      changed.forEach(name -> room.giveBack(bytes(name)));
      changed.clear();
      onEnd.accept(this);
      onUnread.run();
    }
  }

  @Override
  public void close() {
    end(new Failed(Problem.UNAVAILABLE, "the watch is closed"));
  }
}
