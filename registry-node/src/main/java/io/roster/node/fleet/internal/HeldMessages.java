package io.roster.node.fleet.internal;

import com.google.common.collect.Iterables;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessSystem;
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
final class HeldMessages {

  /** The continuation of {@code init}, which is handled first. */
  private Signal.@Nullable Message first;

  /** Messages and {@link ServerSignal}s. */
  private final Deque<Object> items = new ArrayDeque<>(0);

  private final ProcessSystem system;

  /** The origins other than {@code OTHERS}. Null until there is one. */
  private @Nullable IdentityHashMap<Object, Origin> origins;

  HeldMessages(ProcessSystem system) {
    this.system = system;
  }

  void add(Object item, Origin origin) {
    items.add(item);
    if (origin != Origin.OTHERS) {
      setOrigin(item, origin);
    }
  }

  /** Queues the continuation of {@code init} ahead of everything else. */
  void addContinuation(Object body) {
    var message = new Signal.Message(body);
    first = message;
    setOrigin(message, Origin.INIT);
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
  @Nullable Object next() {
    while (true) {
      Object item = first == null ? items.poll() : first;
      first = null;
      if (!(item instanceof Signal.Message message) || !system.dropIfExpired(message)) {
        return item;
      }
    }
  }

  int size() {
    return (first == null ? 0 : 1) + items.size();
  }

  /** The held messages. */
  Stream<Signal.Message> messages() {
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
  boolean hasCall(Ref call) {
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
    var messages = new ArrayList<Signal.Message>(first == null ? List.of() : List.of(first));
    messages().forEach(messages::add);
    first = null;
    items.clear();
    origins = null;
    return messages;
  }
}
