package io.roster.net.client;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps one poll pending for all watches of a connection, and hands out the changes. Thread-safe.
 *
 * <p>The node numbers each connection as a session. A poll that reaches another one fails, and with
 * it the watches of its session, which then start again.
 */
final class WatchPolls {
  /** Ends the poll in a {@link PlannedMove}, after which the next node lags in nothing. */
  static final RegistryReply MOVED = new RegistryReply.Elsewhere();

  private static final RegistryReply END = new RegistryReply.Done();

  private final Function<RegistryRequest, CompletableFuture<RegistryReply>> node;

  private final ReentrantLock lock = new ReentrantLock();

  /** The readers of each watch on the node. Guarded by the lock. */
  private final Map<Long, List<WatchInbox>> inboxes = new HashMap<>();

  /** The watches of each session that has a pending poll. Guarded by the lock. */
  private final Map<Long, Set<Long>> sessions = new HashMap<>();

  /**
   * For a watch that is not yet followed: the sessions whose poll has failed. The lost reply may
   * have had its first changes. Guarded by the lock.
   */
  private final SetMultimap<Long, Long> missed = HashMultimap.create();

  WatchPolls(Function<RegistryRequest, CompletableFuture<RegistryReply>> node) {
    this.node = node;
  }

  /** Call it before the snapshot, because changes can overtake the reading of its last part. */
  WatchInbox open(long watch) {
    return locked(() -> add(new WatchInbox(watch)));
  }

  /** Another inbox with the same unread and future changes. Empty if {@code inbox} is closed. */
  Optional<WatchInbox> share(WatchInbox inbox) {
    return locked(
        () ->
            readersOf(inbox.watch).contains(inbox)
                ? Optional.of(add(inbox.copy()))
                : Optional.empty());
  }

  private WatchInbox add(WatchInbox inbox) {
    inboxes.computeIfAbsent(inbox.watch, absent -> new ArrayList<>(1)).add(inbox);
    return inbox;
  }

  void follow(long watch, long session) {
    if (locked(() -> inboxes.containsKey(watch) && enter(watch, session))) {
      poll(session);
    }
  }

  /** Returns whether the session is new. */
  private boolean enter(long watch, long session) {
    if (missed.removeAll(watch).contains(session)) {
      deliver(watch, END);
      return false;
    }
    boolean isNew = !sessions.containsKey(session);
    sessions.computeIfAbsent(session, absent -> new HashSet<>()).add(watch);
    return isNew;
  }

  /** Returns whether its watch has no other reader. */
  boolean close(WatchInbox inbox) {
    return locked(
        () -> {
          inbox.add(END);
          List<WatchInbox> readers = inboxes.getOrDefault(inbox.watch, new ArrayList<>());
          readers.remove(inbox);
          boolean wasLast = readers.isEmpty();
          if (wasLast) {
            end(inbox.watch);
          }
          return wasLast;
        });
  }

  private void end(long watch) {
    sessions.values().forEach(watches -> watches.remove(watch));
    deliver(watch, END);
    inboxes.remove(watch);
    missed.removeAll(watch);
  }

  private void poll(long session) {
    var unused =
        node.apply(new RegistryRequest.PollAll(session))
            .thenAccept(
                reply -> {
                  if (locked(() -> onReply(session, reply))) {
                    poll(session);
                  }
                });
  }

  /** Returns whether the session goes on. */
  private boolean onReply(long session, RegistryReply reply) {
    Set<Long> watches = sessions.getOrDefault(session, Set.of());
    if (reply instanceof RegistryReply.OfWatches(var parts)) {
      for (RegistryReply.OfWatch part : parts) {
        if (part.reply() instanceof RegistryReply.Changes) {
          part.watches().forEach(watch -> deliver(watch, part.reply()));
        } else {
          part.watches().forEach(this::end);
        }
      }
      if (!watches.isEmpty()) {
        return true;
      }
    } else {
      inboxes.keySet().stream()
          .filter(watch -> sessions.values().stream().noneMatch(it -> it.contains(watch)))
          .forEach(watch -> missed.put(watch, session));
    }
    watches.forEach(watch -> deliver(watch, reply.equals(MOVED) ? MOVED : END));
    sessions.remove(session);
    return false;
  }

  private void deliver(long watch, RegistryReply reply) {
    for (WatchInbox inbox : readersOf(watch)) {
      inbox.add(reply);
    }
  }

  private List<WatchInbox> readersOf(long watch) {
    return inboxes.getOrDefault(watch, List.of());
  }

  private <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }
}
