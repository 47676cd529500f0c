package io.roster.node.internal.registry;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.OfWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one connection that have their snapshot and share one poll. So an idle watch needs
 * neither a thread nor a request, and a change that reaches many takes one frame. Thread-safe, but
 * only one thread at a time may read.
 */
final class FollowedWatches {
  /** What a part takes in a frame besides its names. */
  private static final int PART_BYTES = 256;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition hasUnread = lock.newCondition();

  // Changed under the lock, under which no feed may be called.
  private final Map<Long, NameFeed> feeds = new ConcurrentHashMap<>();
  private final SequencedMap<Long, NameFeed> unread = new LinkedHashMap<>();

  void add(long watch, NameFeed feed) {
    locked(() -> feeds.put(watch, feed));
    feed.onUnread(
        () ->
            locked(
                () -> {
                  if (feeds.containsKey(watch)) {
                    unread.putIfAbsent(watch, feed);
                    hasUnread.signal();
                  }
                }));
  }

  void remove(long watch) {
    locked(
        () -> {
          feeds.remove(watch);
          unread.remove(watch);
          if (feeds.isEmpty()) {
            hasUnread.signal();
          }
        });
  }

  int size() {
    return feeds.size();
  }

  /** Ends the watches. They stay here, so that a late poll learns of that. */
  void endAll() {
    feeds.values().forEach(NameFeed::close);
  }

  /** Waits for changes, and reads one frame of them. The watches take turns. */
  List<OfWatch> read(Duration wait) throws InterruptedException {
    var parts = new ArrayList<OfWatch>();
    int room = NameFeed.PART_BYTES;
    boolean isInDoubt = false;
    for (int left = awaitUnread(wait); left > 0 && room > 0; left--) {
      Map.Entry<Long, NameFeed> next = takeUnread();
      if (next == null) {
        break;
      }
      RegistryReply part = next.getValue().read(room);
      isInDoubt |= next.getValue().isInDoubt();
      if (!(part instanceof Changes changes && changes.isEmpty())) {
        room -= append(parts, next.getKey(), part);
      }
    }
    if (parts.isEmpty() && isInDoubt) {
      Thread.sleep(Certainty.POLL);
    }
    return parts;
  }

  /** The watches that one change has reached are neighbours, and share it. Returns the bytes. */
  private static int append(List<OfWatch> parts, long watch, RegistryReply part) {
    int bytes = Long.BYTES;
    if (parts.isEmpty() || !parts.getLast().reply().equals(part)) {
      parts.add(new OfWatch(new ArrayList<>(), part));
      bytes += PART_BYTES + (part instanceof Changes changes ? NameFeed.bytes(changes) : 0);
    }
    parts.getLast().watches().add(watch);
    return bytes;
  }

  private int awaitUnread(Duration wait) throws InterruptedException {
    lock.lock();
    try {
      for (long nanos = wait.toNanos(); unread.isEmpty() && !feeds.isEmpty() && nanos > 0; ) {
        nanos = hasUnread.awaitNanos(nanos);
      }
      return unread.size();
    } finally {
      lock.unlock();
    }
  }

  private Map.@Nullable Entry<Long, NameFeed> takeUnread() {
    lock.lock();
    try {
      return unread.pollFirstEntry();
    } finally {
      lock.unlock();
    }
  }

  private void locked(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }
}
