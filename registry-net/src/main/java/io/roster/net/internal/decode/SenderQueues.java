package io.roster.net.internal.decode;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.decode.MessageDecoder.Source;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The heavy messages that wait to be decoded, and the signals behind them, in a queue for each
 * sender. The queues take turns on half of the cores; a turn is one heavy message and the light
 * signals that follow it. Thread-safe.
 *
 * <p>Invariant: an entry stays in its queue until it is delivered, and a queue exists only while it
 * has entries. So a signal that finds no queue overtakes nothing.
 */
final class SenderQueues {
  private static final Logger LOG = Loggers.of(SenderQueues.class);

  /** What an entry takes besides its message. */
  private static final int ENTRY_BYTES = 512;

  private static final int TURN_ENTRIES_MAX = 1_024;
  private static final long IDLE_SECONDS = 5;

  /** It delays the monitors of a lost node, and its next link. */
  private static final Duration FINISH_WAIT = Duration.ofSeconds(1);

  private static final Object ANY_RECEIVER = new Object();

  interface Task {
    /** Returns the delivery. Without the turn, it returns null if the work is long. */
    @Nullable Runnable prepare(boolean hasTurn);
  }

  private record Key(NodeId node, long lane) {}

  private record Entry(
      Task task, List<?> receivers, Backlog backlog, long bytes, @Nullable ClassLoader loader) {}

  private final ByteBudget budget;
  private final ThreadPoolExecutor threads;

  /** Changed only under this object's lock, which also guards the entries. */
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();

  SenderQueues(ByteBudget budget, String threadName) {
    this.budget = budget;
    int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    threads =
        new ThreadPoolExecutor(
            count,
            count,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform()
                .daemon()
                .name(threadName)
                .inheritInheritableThreadLocals(false)
                .factory());
    threads.allowCoreThreadTimeOut(true);
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  /** Whether a signal of this source has to wait. */
  boolean blocks(Source from) {
    Line line = lines.get(new Key(from.node(), from.lane()));
    if (line == null) {
      return false;
    }
    List<?> receivers = from.receivers().get();
    synchronized (this) {
      return receivers.isEmpty()
          || receivers.stream().anyMatch(line.receivers::contains)
          || line.receivers.contains(ANY_RECEIVER);
    }
  }

  /** Returns false if the budget has no room for the message. */
  boolean offer(Source from, int encodedBytes, Task task) {
    Entry entry = entryOf(from, encodedBytes, task);
    boolean hasRoom = entry.backlog.tryAdd(entry.bytes);
    if (hasRoom) {
      append(from, entry);
    }
    return hasRoom;
  }

  void add(Source from, Task task) {
    Entry entry = entryOf(from, 0, task);
    entry.backlog.add(entry.bytes);
    append(from, entry);
  }

  private Entry entryOf(Source from, int encodedBytes, Task task) {
    List<?> receivers = from.receivers().get();
    return new Entry(
        task,
        receivers.isEmpty() ? List.of(ANY_RECEIVER) : receivers,
        budget.named("decoding", from.node().name() + "/" + from.lane()),
        (long) ENTRY_BYTES + encodedBytes,
        Thread.currentThread().getContextClassLoader());
  }

  private synchronized void append(Source from, Entry entry) {
    Line line = lines.computeIfAbsent(new Key(from.node(), from.lane()), Line::new);
    line.entries.add(entry);
    line.receivers.addAll(entry.receivers);
    if (line.entries.size() == 1) {
      threads.execute(line::takeTurn);
    }
  }

  /** Runs {@code action} behind all present entries of the node. */
  void afterAll(NodeId node, Runnable action) {
    List<Line> waiting = linesOf(node);
    var left = new AtomicInteger(waiting.size() + 1);
    Runnable arrive =
        () -> {
          if (left.decrementAndGet() == 0) {
            action.run();
          }
        };
    waiting.forEach(
        line -> add(new Source(node, line.key.lane, () -> List.of(arrive)), hasTurn -> arrive));
    arrive.run();
  }

  /** Completes when the node's present entries are delivered, or after a short time. */
  CompletableFuture<?> finish(NodeId node) {
    var done = new CompletableFuture<Boolean>();
    afterAll(node, () -> done.complete(true));
    return done.completeOnTimeout(false, FINISH_WAIT.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Drops the node's entries, like signals still on their way. None is delivered after this. */
  void drop(NodeId node) {
    linesOf(node).forEach(Line::drop);
  }

  private List<Line> linesOf(NodeId node) {
    return lines.values().stream().filter(line -> line.key.node.equals(node)).toList();
  }

  /** The queue of one sender. Its own lock is held during a delivery, and is taken first. */
  private final class Line {
    private final Key key;
    private final Queue<Entry> entries = new ArrayDeque<>();
    private final Multiset<Object> receivers = HashMultiset.create();

    /** Guarded by this. */
    private boolean isDropped;

    Line(Key key) {
      this.key = key;
    }

    void takeTurn() {
      Entry entry = first();
      for (int i = 0; entry != null && i < TURN_ENTRIES_MAX && run(entry, i == 0); i++) {
        entry = removeFirst();
      }
      if (entry != null) {
        threads.execute(this::takeTurn);
      }
    }

    /** Returns false if the entry needs a turn of its own. */
    private boolean run(Entry entry, boolean hasTurn) {
      Thread.currentThread().setContextClassLoader(entry.loader);
      try {
        Runnable delivery = entry.task.prepare(hasTurn);
        if (delivery == null) {
          return false;
        }
        deliver(delivery);
      } catch (RuntimeException | Error e) {
        LOG.error("failed to deliver a message from {}", key.node, e);
      }
      return true;
    }

    private synchronized void deliver(Runnable delivery) {
      if (!isDropped) {
        delivery.run();
      }
    }

    private @Nullable Entry first() {
      synchronized (SenderQueues.this) {
        return entries.peek();
      }
    }

    /** Returns the next. */
    private @Nullable Entry removeFirst() {
      synchronized (SenderQueues.this) {
        Entry done = entries.poll();
        if (done != null) {
          done.receivers.forEach(receivers::remove);
          done.backlog.release(done.bytes);
        }
        if (entries.isEmpty()) {
          lines.remove(key, this);
        }
        return entries.peek();
      }
    }

    synchronized void drop() {
      isDropped = true;
      while (removeFirst() != null) {
        budget.countDropped(); // not for the last one, which is that of finish
      }
    }
  }
}
