package io.roster.node.leases.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.OfWatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one connection that have their snapshot and share one poll. So an idle watch needs
 * neither a thread nor a request, and a change that reaches many takes one frame. Thread-safe, but
 * only one thread at a time may read.
 */
final class FollowedWatches {
  /** What a part takes in a frame besides its names. */
  private static final int PART_BYTES = 256;

  private final Executor afterChange;

  private final Map<Long, NameFeed> feeds = new ConcurrentHashMap<>();

  // Guarded by this, under which no feed may be called.
  private final SequencedMap<Long, NameFeed> unread = new LinkedHashMap<>();
  private @Nullable CompletableFuture<Boolean> waiting;

  /** {@code afterChange} runs a task when the current change has reached all its watches. */
  FollowedWatches(Executor afterChange) {
    this.afterChange = afterChange;
  }

  void add(long watch, NameFeed feed) {
    Long key = watch;
    feeds.put(key, feed);
    feed.onUnread(() -> onUnread(key, feed));
  }

  private synchronized void onUnread(Long watch, NameFeed feed) {
    if (feeds.containsKey(watch) && unread.putIfAbsent(watch, feed) == null && unread.size() == 1) {
      CompletableFuture<Boolean> poll = waiting;
      if (poll != null && !poll.isDone()) {
        afterChange.execute(() -> poll.complete(true));
      }
    }
  }

  synchronized void remove(long watch) {
    feeds.remove(watch);
    unread.remove(watch);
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

  int size() {
    return feeds.size();
  }

  /** Ends the watches. They stay here, so that a late poll learns of that. */
  void endAll() {
    feeds.values().forEach(NameFeed::close);
  }

  /** Reads one frame of changes. The watches take turns. */
  List<OfWatch> read() throws InterruptedException {
    var parts = new ArrayList<OfWatch>();
    int room = NameFeed.PART_BYTES;
    boolean isInDoubt = false;
    for (int left = countUnread(); left > 0 && room > 0; left--) {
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

  private synchronized int countUnread() {
    return unread.size();
  }

  private synchronized Map.@Nullable Entry<Long, NameFeed> takeUnread() {
    return unread.pollFirstEntry();
  }
}
