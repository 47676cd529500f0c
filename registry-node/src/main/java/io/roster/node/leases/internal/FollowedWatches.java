package io.roster.node.leases.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.OfWatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one connection that have their snapshot and share one poll. So an idle watch needs
 * neither a thread nor a request, and a change that reaches many takes one frame. Thread-safe, but
 * only one thread at a time may read.
 *
 * <p>Watches with the same prefix can share a feed, so that a change is noted and read once.
 */
final class FollowedWatches {
  /** What a part takes in a frame besides its names. */
  private static final int PART_BYTES = 256;

  /** Keeps the ids of one part far below the size of a frame. */
  private static final int SHARERS_MAX = 1_024;

  private final Executor afterChange;
  private final ReentrantLock reading = new ReentrantLock();

  // Guarded by this, under which no feed may be called.
  private final Map<Long, Followed> feeds = new HashMap<>();
  private final SetMultimap<NameFeed, Long> watches = LinkedHashMultimap.create();
  private final Map<String, NameFeed> latestByPrefix = new HashMap<>();
  private final SequencedSet<NameFeed> unread = new LinkedHashSet<>();
  private @Nullable CompletableFuture<Boolean> waiting;

  private record Followed(NameFeed feed, String prefix) {}

  /** {@code afterChange} runs a task when the current change has reached all its watches. */
  FollowedWatches(Executor afterChange) {
    this.afterChange = afterChange;
  }

  void add(long watch, NameFeed feed, String prefix) {
    synchronized (this) {
      feeds.put(watch, new Followed(feed, prefix));
      watches.put(feed, watch);
      latestByPrefix.put(prefix, feed);
    }
    feed.onUnread(() -> onUnread(feed));
  }

  /**
   * Runs {@code join} with a feed of the prefix, if there is one and no read is under way. So a
   * watch that takes its snapshot there misses no later change, and gets no earlier state.
   */
  Optional<Changes> betweenReads(String prefix, Function<NameFeed, Optional<Changes>> join) {
    NameFeed feed = feedWithRoom(prefix);
    if (feed == null || !reading.tryLock()) {
      return Optional.empty();
    }
    try {
      return join.apply(feed);
    } finally {
      reading.unlock();
    }
  }

  private synchronized @Nullable NameFeed feedWithRoom(String prefix) {
    NameFeed feed = latestByPrefix.get(prefix);
    return feed != null && watches.get(feed).size() < SHARERS_MAX ? feed : null;
  }

  private synchronized void onUnread(NameFeed feed) {
    if (watches.containsKey(feed) && unread.add(feed) && unread.size() == 1) {
      CompletableFuture<Boolean> poll = waiting;
      if (poll != null && !poll.isDone()) {
        afterChange.execute(() -> poll.complete(true));
      }
    }
  }

  synchronized void remove(long watch) {
    Followed gone = feeds.remove(watch);
    if (gone != null && watches.remove(gone.feed, watch) && !watches.containsKey(gone.feed)) {
      unread.remove(gone.feed);
      latestByPrefix.remove(gone.prefix, gone.feed);
    }
    if (feeds.isEmpty() && waiting != null) {
      waiting.complete(true);
    }
  }

  /** Completes when there is something to read, or no watch. Dependent stages must be async. */
  synchronized CompletableFuture<Boolean> whenUnread() {
    waiting =
        unread.isEmpty() && !feeds.isEmpty() ? new CompletableFuture<>() : completedFuture(true);
    return waiting;
  }

  synchronized int size() {
    return feeds.size();
  }

  /** Ends the watches. They stay here, so that a late poll learns of that. */
  void endAll() {
    List<NameFeed> all;
    synchronized (this) {
      all = List.copyOf(watches.keySet());
    }
    all.forEach(NameFeed::close);
  }

  /** Reads one frame of changes. The watches take turns. */
  List<OfWatch> read() throws InterruptedException {
    var parts = new ArrayList<OfWatch>();
    int room = NameFeed.PART_BYTES;
    boolean isInDoubt = false;
    reading.lock();
    try {
      for (int left = countUnread(); left > 0 && room > 0; left--) {
        NameFeed next = takeUnread();
        if (next == null) {
          break;
        }
        RegistryReply part = next.read(room);
        isInDoubt |= next.isInDoubt();
        if (!(part instanceof Changes changes && changes.isEmpty())) {
          room -= append(parts, watchesOf(next), part);
        }
      }
    } finally {
      reading.unlock();
    }
    if (parts.isEmpty() && isInDoubt) {
      Thread.sleep(Certainty.POLL);
    }
    return parts;
  }

  /** The watches that one change has reached are neighbours, and share it. Returns the bytes. */
  private static int append(List<OfWatch> parts, List<Long> ids, RegistryReply part) {
    int bytes = Long.BYTES * ids.size();
    if (parts.isEmpty() || !parts.getLast().reply().equals(part)) {
      parts.add(new OfWatch(new ArrayList<>(), part));
      bytes += PART_BYTES + (part instanceof Changes changes ? NameFeed.bytes(changes) : 0);
    }
    parts.getLast().watches().addAll(ids);
    return bytes;
  }

  private synchronized int countUnread() {
    return unread.size();
  }

  private synchronized @Nullable NameFeed takeUnread() {
    return unread.isEmpty() ? null : unread.removeFirst();
  }

  private synchronized List<Long> watchesOf(NameFeed feed) {
    return new ArrayList<>(watches.get(feed));
  }
}
