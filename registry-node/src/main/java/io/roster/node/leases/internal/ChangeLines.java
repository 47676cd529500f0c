package io.roster.node.leases.internal;

import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.node.leases.internal.SharedWatches.EndedException;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one feed that some reader has not read, as numbered lines of bytes. A name has at
 * most one line, with its latest state. A reader is only a position in the lines, so one that does
 * not read causes no work. When the lines exceed their limit, the slowest readers end. Thread-safe.
 */
final class ChangeLines {
  private static final int PART_BYTES = 16 << 10;

  /** What a line takes besides its name and its bytes. */
  private static final int LINE_BYTES = 192;

  /**
   * The pause after an update, for each reader that it has woken. It is several times what a write
   * takes, so a crowd gets a burst of changes in a few large parts, and leaves the cores to others.
   */
  private static final Duration PAUSE_PER_READER = Duration.ofNanos(200_000);

  private static final Duration PAUSE_MIN = Duration.ofMillis(1);

  /** Lines that all have read are dropped at least this often. */
  private static final Duration TRIM_INTERVAL = Duration.ofSeconds(2);

  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  private record Line(String name, byte[] bytes) {
    int heapBytes() {
      return LINE_BYTES + name.length() + bytes.length;
    }
  }

  final NameFeed feed;
  private final SharedWatches.Format format;
  private final Allowance room;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // Guarded by the lock, like the reading of the feed.
  private final NavigableMap<Long, Line> lines = new TreeMap<>();
  private final Map<String, Long> numbers = new HashMap<>();
  private final Set<Cursor> cursors = new HashSet<>();
  private long last;

  ChangeLines(NameFeed feed, ByteBudget budget, SharedWatches.Format format) {
    this.feed = feed;
    this.format = format;
    room = NameFeed.roomForChanges(budget);
  }

  /** A reader of the lines that follow. */
  Cursor newCursor() {
    lock.lock();
    try {
      var cursor = new Cursor();
      cursors.add(cursor);
      return cursor;
    } finally {
      lock.unlock();
    }
  }

  /** Turns the feed's changes into lines until it ends. */
  void follow() {
    try {
      while (feed.failure() == null) {
        feed.awaitChanges(TRIM_INTERVAL);
        Duration pause = PAUSE_PER_READER.multipliedBy(update());
        if (pause.compareTo(PAUSE_MIN) >= 0) {
          Thread.sleep(pause);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      feed.close();
      var _ = update();
    }
  }

  /** Reads all changes of the feed. Returns how many readers that has woken. */
  int update() {
    lock.lock();
    try {
      long before = last;
      RegistryReply reply = feed.read(Integer.MAX_VALUE);
      if (reply instanceof Changes changes) {
        dropUpTo(slowest());
        changes.unregistered().forEach(name -> add(new Line(name, format.unregistered(name))));
        changes.registered().forEach(it -> add(new Line(it.name(), format.registered(it))));
      } else {
        endUpTo(last, (Failed) reply);
      }
      int woken = last == before ? 0 : lock.getWaitQueueLength(changed);
      if (woken > 0) {
        changed.signalAll();
      }
      return woken;
    } finally {
      lock.unlock();
    }
  }

  private void add(Line line) {
    Long older = numbers.get(line.name);
    if (older != null) {
      drop(older);
    }
    while (!cursors.isEmpty()) {
      Optional<Failed> refusal = room.take(line.heapBytes());
      if (refusal.isEmpty()) {
        lines.put(++last, line);
        numbers.put(line.name, last);
        return;
      }
      endUpTo(slowest(), refusal.get());
    }
  }

  private long slowest() {
    return cursors.stream().mapToLong(it -> it.position).min().orElse(last);
  }

  /** Ends the readers that have read no further than {@code position}. */
  private void endUpTo(long position, Failed reason) {
    cursors.stream().filter(it -> it.position <= position).forEach(it -> it.end = reason);
    cursors.removeIf(it -> it.end != null);
    dropUpTo(slowest());
    changed.signalAll();
  }

  private void dropUpTo(long number) {
    while (!lines.isEmpty() && lines.firstKey() <= number) {
      drop(lines.firstKey());
    }
  }

  private void drop(long number) {
    Line line = lines.remove(number);
    if (line != null) {
      numbers.remove(line.name);
      room.giveBack(line.heapBytes());
    }
  }

  /** The position of one reader. Its methods throw {@link EndedException} after its end. */
  final class Cursor {
    // Written under the lock.
    private long position = last;
    private volatile @Nullable Failed end;

    ChangeLines lines() {
      return ChangeLines.this;
    }

    void requireOpen() {
      Failed reason = end == null ? feed.failure() : end;
      if (reason != null) {
        throw new EndedException(reason);
      }
    }

    boolean hasUnread() {
      lock.lock();
      try {
        return position < last;
      } finally {
        lock.unlock();
      }
    }

    /** The next lines, or none after the wait. */
    byte[] next(Duration wait) throws InterruptedException {
      lock.lock();
      try {
        for (long nanos = wait.toNanos(); position == last && end == null && nanos > 0; ) {
          nanos = changed.awaitNanos(nanos);
        }
        requireOpen();
        var part = new ByteArrayOutputStream();
        for (var next : lines.tailMap(position, false).entrySet()) {
          part.writeBytes(next.getValue().bytes);
          position = next.getKey();
          if (part.size() >= PART_BYTES) {
            break;
          }
        }
        return part.toByteArray();
      } finally {
        lock.unlock();
      }
    }

    void close() {
      lock.lock();
      try {
        cursors.remove(this);
      } finally {
        lock.unlock();
      }
    }
  }
}
