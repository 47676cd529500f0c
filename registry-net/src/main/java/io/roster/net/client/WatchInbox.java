package io.roster.net.client;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The changes that wait for the listener of one watch. It keeps only the last of each name, so a
 * slow listener catches up, and delays no other. Thread-safe.
 */
final class WatchInbox {
  private static final int NAMES_MAX = 65_536;

  /** The id of the watch on the node. */
  final long watch;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition hasNews = lock.newCondition();

  // Guarded by the lock.
  private @Nullable Changes first;
  private Map<String, Optional<RegistryReply.Entry>> unread = new LinkedHashMap<>();
  private boolean isOver;

  WatchInbox(long watch) {
    this.watch = watch;
  }

  WatchInbox copy() {
    var copy = new WatchInbox(watch);
    lock.lock();
    try {
      copy.first = first;
      copy.unread.putAll(unread);
      copy.isOver = isOver;
    } finally {
      lock.unlock();
    }
    return copy;
  }

  /** Anything but changes ends the watch. */
  void add(RegistryReply reply) {
    lock.lock();
    try {
      if (!(reply instanceof Changes changes) || isOver || unread.size() >= NAMES_MAX) {
        isOver = true;
      } else if (first == null && unread.isEmpty()) {
        first = changes; // a listener that keeps up needs no merging
      } else {
        Optional.ofNullable(first).ifPresent(this::merge);
        first = null;
        merge(changes);
      }
      hasNews.signal();
    } finally {
      lock.unlock();
    }
  }

  private void merge(Changes changes) {
    changes.unregistered().forEach(name -> unread.put(name, Optional.empty()));
    changes.registered().forEach(entry -> unread.put(entry.name(), Optional.of(entry)));
  }

  /** Waits for changes. Returns empty when the watch has ended. */
  Optional<Changes> take() {
    Map<String, Optional<RegistryReply.Entry>> taken;
    lock.lock();
    try {
      while (first == null && unread.isEmpty() && !isOver) {
        hasNews.awaitUninterruptibly();
      }
      if (first != null) {
        Changes only = first;
        first = null;
        return Optional.of(only);
      }
      taken = unread;
      unread = new LinkedHashMap<>();
    } finally {
      lock.unlock();
    }
    var registered = new ArrayList<RegistryReply.Entry>();
    var unregistered = new ArrayList<String>();
    taken.forEach(
        (name, entry) -> entry.ifPresentOrElse(registered::add, () -> unregistered.add(name)));
    return Optional.of(new Changes(registered, unregistered, true)).filter(it -> !it.isEmpty());
  }
}
