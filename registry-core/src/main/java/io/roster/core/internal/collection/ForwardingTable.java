package io.roster.core.internal.collection;

import io.roster.core.identity.Pid;
import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The new pids of recently moved processes. Thread-safe.
 *
 * <p>To preserve message order, a lookup waits until the old mailbox has been forwarded. The wait
 * is short, because forwarding never blocks.
 */
public final class ForwardingTable {

  public static final int SIZE_MAX = 100_000;
  private static final long KEEP_NANOS = Duration.ofMinutes(1).toNanos();

  private final Ticker ticker;

  /** Moves in progress. The moving thread holds the lock. */
  private final ConcurrentHashMap<Pid, ReentrantLock> moving = new ConcurrentHashMap<>();

  private final LinkedHashMap<Pid, Forward> moved = new LinkedHashMap<>();
  private volatile boolean empty = true;

  private record Forward(Pid to, long sinceNanos) {}

  public ForwardingTable(Ticker ticker) {

    this.ticker = ticker;
  }

  /** Blocks lookups of {@code pid} during {@code move}, in which the process exits. */
  public <T> T whileMoving(Pid pid, Supplier<T> move) {
    var lock = new ReentrantLock();
    lock.lock();
    moving.putIfAbsent(pid, lock);
    try {
      return move.get();
    } finally {
      moving.remove(pid, lock);
      lock.unlock();
    }
  }

  public synchronized void add(Pid from, Pid to) {
    long now = ticker.nowNanos();
    prune(now);
    if (moved.size() == SIZE_MAX) {
      moved.pollFirstEntry();
    }
    moved.put(from, new Forward(to, now));
    empty = false;
  }

  public Optional<Pid> find(Pid pid) {
    ReentrantLock lock = moving.get(pid);
    if (lock == null) {
      return lookUp(pid);
    }
    lock.lock();
    try {
      return lookUp(pid);
    } finally {
      lock.unlock();
    }
  }

  private Optional<Pid> lookUp(Pid pid) {
    if (empty) {
      return Optional.empty();
    }
    synchronized (this) {
      prune(ticker.nowNanos());
      return Optional.ofNullable(moved.get(pid)).map(Forward::to);
    }
  }

  private void prune(long now) {
    while (!moved.isEmpty() && now - moved.firstEntry().getValue().sinceNanos > KEEP_NANOS) {
      moved.pollFirstEntry();
    }
    empty = moved.isEmpty();
  }
}
