package io.roster.net.client;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The changes that wait for the listener of one watch. It keeps only the last of each name, so a
 * slow listener catches up, and delays no other. Thread-safe.
 */
final class WatchInbox {
  private static final int NAMES_MAX = 65_536;

  /** The id of the watch on the node. */
  final long watch;

  // Guarded by this.
  private @Nullable Thread waiter;
  private @Nullable Changes first;
  private Map<String, Optional<RegistryReply.Entry>> unread = new LinkedHashMap<>();
  private boolean isOver;
  private boolean hasMoved;

  WatchInbox(long watch) {
    this.watch = watch;
  }

  synchronized WatchInbox copy() {
    var copy = new WatchInbox(watch);
    copy.first = first;
    copy.unread.putAll(unread);
    copy.isOver = isOver;
    copy.hasMoved = hasMoved;
    return copy;
  }

  /** Anything but changes ends the watch. */
  void add(RegistryReply reply) {
    Thread reader;
    synchronized (this) {
      if (!(reply instanceof Changes changes) || isOver || unread.size() >= NAMES_MAX) {
        hasMoved |= !isOver && reply.equals(WatchPolls.MOVED);
        isOver = true;
      } else if (first == null && unread.isEmpty()) {
        first = changes; // a listener that keeps up needs no merging
      } else {
        Optional.ofNullable(first).ifPresent(this::merge);
        first = null;
        merge(changes);
      }
      reader = waiter;
      waiter = null;
    }
    LockSupport.unpark(reader);
  }

  /** Whether the watch has ended only because of a planned move. */
  synchronized boolean hasMoved() {
    return hasMoved;
  }

  private void merge(Changes changes) {
    changes.unregistered().forEach(name -> unread.put(name, Optional.empty()));
    changes.registered().forEach(entry -> unread.put(entry.name(), Optional.of(entry)));
  }

  /** Waits for changes. Returns empty when the watch has ended. */
  Optional<Changes> take() {
    while (mustWait()) {
      LockSupport.park(this); // cheaper than a condition, and one change can wake thousands
      var unused = Thread.interrupted();
    }
    return takeNow();
  }

  private synchronized boolean mustWait() {
    waiter = first == null && unread.isEmpty() && !isOver ? Thread.currentThread() : null;
    return waiter != null;
  }

  private Optional<Changes> takeNow() {
    Map<String, Optional<RegistryReply.Entry>> taken;
    synchronized (this) {
      if (first != null) {
        Changes only = first;
        first = null;
        return Optional.of(only);
      }
      taken = unread;
      unread = new LinkedHashMap<>();
    }
    var registered = new ArrayList<RegistryReply.Entry>();
    var unregistered = new ArrayList<String>();
    taken.forEach(
        (name, entry) -> entry.ifPresentOrElse(registered::add, () -> unregistered.add(name)));
    return Optional.of(new Changes(registered, unregistered, true)).filter(it -> !it.isEmpty());
  }
}
