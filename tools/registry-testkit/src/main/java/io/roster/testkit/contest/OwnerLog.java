package io.roster.testkit.contest;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.testkit.contest.Observation.Ownership;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Reports from when to when the processes of a node own their prizes. Thread-safe.
 *
 * <p>The clock is always read before the check that the owner is alive. So a slow machine can only
 * shorten a reported time, and every overlap of two reported times is real.
 */
final class OwnerLog {

  private static final Duration SAMPLE = Duration.ofMillis(10);
  private static final Duration STALL_MIN = Duration.ofMillis(100);

  private final int node;
  private final Set<Entry> entries = ConcurrentHashMap.newKeySet();
  private final AtomicInteger ids = new AtomicInteger();

  OwnerLog(int node) {
    this.node = node;
  }

  /** Call this before the process asks for the prize, so that its exit reason cannot be missed. */
  Entry watch(ProcessContext owner, Prize prize) {
    ProcessSystem system = owner.system();
    Pid pid = owner.pid();
    boolean traps = owner.trapsExits();
    var entry = watch(() -> system.isAlive(pid), prize);
    system.whenExited(
        pid,
        reason ->
            entry.end(
                traps && reason instanceof ExitReason.Killed
                    ? Ownership.FORCED
                    : reason.getClass().getSimpleName()));
    return entry;
  }

  /** The caller must end the entry. */
  Entry watch(BooleanSupplier isOwner, Prize prize) {
    var entry = new Entry(isOwner, prize);
    entries.add(entry);
    return entry;
  }

  /** Checks the owners and reports changes, forever. */
  void run() {
    long last = System.nanoTime();
    while (true) {
      LockSupport.parkNanos(SAMPLE.toNanos());
      long now = System.nanoTime();
      if (now - last >= STALL_MIN.toNanos()) {
        System.out.println(new Observation.Stall(node, last, now).toLine());
      }
      last = now;
      entries.forEach(Entry::sample);
    }
  }

  /** Reports how long the current owners have had their prizes. */
  void flush() {
    entries.forEach(Entry::report);
  }

  final class Entry {
    private final int id = ids.incrementAndGet();
    private final BooleanSupplier isAlive;
    private final Prize prize;
    private boolean isOwner;
    private boolean isReported;
    private long from;
    private long to;
    private long token;
    private String ending = Ownership.OPEN;

    private Entry(BooleanSupplier isAlive, Prize prize) {
      this.isAlive = isAlive;
      this.prize = prize;
    }

    synchronized void setToken(long token) {
      this.token = token;
    }

    /** Records that the process has the prize now, unless it has exited. */
    synchronized void confirm() {
      long now = System.nanoTime();
      if (ending.equals(Ownership.OPEN) && isAlive.getAsBoolean()) {
        from = isOwner ? from : now;
        to = now;
        isOwner = true;
      }
    }

    synchronized void end(String how) {
      if (ending.equals(Ownership.OPEN)) {
        ending = how;
      }
    }

    private synchronized void sample() {
      // A worker confirms for itself, because its old process still forwards messages after a move.
      if (isOwner && prize.kind() != Prize.Kind.WORKER) {
        confirm();
      }
      boolean hasEnded = !ending.equals(Ownership.OPEN);
      if (hasEnded || !isReported) {
        report();
      }
      if (hasEnded) {
        entries.remove(this);
      }
    }

    private synchronized void report() {
      if (isOwner) {
        isReported = true;
        System.out.println(new Ownership(node, from, to, id, prize, token, ending).toLine());
      }
    }
  }
}
