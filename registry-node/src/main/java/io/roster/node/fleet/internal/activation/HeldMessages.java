package io.roster.node.fleet.internal.activation;

import com.google.common.collect.Iterables;
import io.roster.core.identity.Ref;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.Signal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Messages that a worker's process has received but not handled. Confined to the process. */
public final class HeldMessages {

  /** Messages and {@link ServerSignal}s. */
  private final Deque<Object> items = new ArrayDeque<>(1);

  /** The origins other than {@code OTHERS}. Null until there is one. */
  private @Nullable IdentityHashMap<Object, Origin> origins;

  HeldMessages() {}

  public void add(Object item, Origin origin) {
    items.add(item);
    if (origin != Origin.OTHERS) {
      setOrigin(item, origin);
    }
  }

  /** Makes the item that {@link #next} has returned the next one again. */
  void putBack(Object item) {
    items.addFirst(item);
  }

  private void setOrigin(Object item, Origin origin) {
    if (origins == null) {
      origins = new IdentityHashMap<>(2);
    }
    origins.put(item, origin);
  }

  /** The origin of the item that {@link #next} has returned. Call it once. */
  Origin takeOrigin(Object item) {
    Origin origin = origins == null ? null : origins.remove(item);
    return origin == null ? Origin.OTHERS : origin;
  }

  /** Removes the next signal or unexpired message. */
  @Nullable Object next(CallerPort callers) {
    while (true) {
      Object item = items.poll();
      if (!(item instanceof Signal.Message message) || !callers.dropIfExpired(message)) {
        return item;
      }
    }
  }

  public int size() {
    return items.size();
  }

  /** The held messages. */
  public Stream<Signal.Message> messages() {
    return items.stream().filter(Signal.Message.class::isInstance).map(Signal.Message.class::cast);
  }

  /** Removes and returns the messages that match. */
  List<Signal.Message> remove(Predicate<Signal.Message> isUnwanted) {
    var removed = new ArrayList<Signal.Message>();
    items.removeIf(
        it -> it instanceof Signal.Message one && isUnwanted.test(one) && removed.add(one));
    return removed;
  }

  /** Whether a message with this monitor of its caller is held. */
  public boolean hasCall(Ref call) {
    return Iterables.any(
        items, item -> item instanceof Signal.Message message && call.equals(message.monitor()));
  }

  /** Drops what ends with the process, and returns the bodies of the messages among it. */
  List<Object> keepOnlyOthers() {
    var dropped = new ArrayList<Object>();
    if (origins != null && !origins.isEmpty()) {
      items.removeIf(origins::containsKey);
      Iterables.filter(origins.keySet(), Signal.Message.class)
          .forEach(it -> dropped.add(it.body()));
    }
    origins = null;
    return dropped;
  }

  /** Removes everything. Returns the messages, even expired ones. */
  List<Signal.Message> drain() {
    List<Signal.Message> messages = messages().toList();
    items.clear();
    origins = null;
    return messages;
  }
}
