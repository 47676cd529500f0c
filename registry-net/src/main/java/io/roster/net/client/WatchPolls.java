package io.roster.net.client;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Keeps one poll pending for all watches of a connection, and hands out the changes. Thread-safe.
 *
 * <p>The node numbers each connection as a session. A poll that reaches another one fails, and with
 * it the watches of its session, which then start again.
 */
final class WatchPolls {
  private static final RegistryReply END = new RegistryReply.Done();

  private final Function<RegistryRequest, CompletableFuture<RegistryReply>> node;
  private final Map<Long, WatchInbox> inboxes = new ConcurrentHashMap<>();

  /** Not a monitor: on Java 21, the wait for an inbox would keep its reader from a carrier. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The watches of each session that has a pending poll. Guarded by the lock. */
  private final Map<Long, Set<Long>> sessions = new HashMap<>();

  WatchPolls(Function<RegistryRequest, CompletableFuture<RegistryReply>> node) {
    this.node = node;
  }

  /** Call it before the snapshot, because changes can overtake the reading of its last part. */
  WatchInbox open(long watch) {
    var inbox = new WatchInbox();
    inboxes.put(watch, inbox);
    return inbox;
  }

  void follow(long watch, long session) {
    boolean isFirst;
    lock.lock();
    try {
      if (!inboxes.containsKey(watch)) {
        return;
      }
      isFirst = !sessions.containsKey(session);
      sessions.computeIfAbsent(session, absent -> new HashSet<>()).add(watch);
    } finally {
      lock.unlock();
    }
    if (isFirst) {
      poll(session);
    }
  }

  void close(long watch) {
    lock.lock();
    try {
      sessions.values().forEach(watches -> watches.remove(watch));
      deliver(watch, END);
      inboxes.remove(watch);
    } finally {
      lock.unlock();
    }
  }

  private void poll(long session) {
    var unused =
        node.apply(new RegistryRequest.PollAll(session))
            .thenAccept(reply -> onReply(session, reply));
  }

  private void onReply(long session, RegistryReply reply) {
    if (reply instanceof RegistryReply.OfWatches(var parts)) {
      for (RegistryReply.OfWatch part : parts) {
        if (part.reply() instanceof RegistryReply.Changes) {
          part.watches().forEach(watch -> deliver(watch, part.reply()));
        } else {
          part.watches().forEach(this::close);
        }
      }
    }
    if (goesOn(session, reply)) {
      poll(session);
    }
  }

  private boolean goesOn(long session, RegistryReply reply) {
    lock.lock();
    try {
      Set<Long> watches = sessions.getOrDefault(session, Set.of());
      if (reply instanceof RegistryReply.OfWatches && !watches.isEmpty()) {
        return true;
      }
      watches.forEach(watch -> deliver(watch, END));
      sessions.remove(session);
      return false;
    } finally {
      lock.unlock();
    }
  }

  private void deliver(long watch, RegistryReply reply) {
    WatchInbox inbox = inboxes.get(watch);
    if (inbox != null) {
      inbox.add(reply);
    }
  }
}
