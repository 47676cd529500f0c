package io.roster.node.fleet.internal;

import com.google.common.collect.Iterables;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.Signal;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Messages that a worker's process has received but not handled. Confined to the process. */
final class HeldMessages {

  private static final Logger LOG = LoggerFactory.getLogger(HeldMessages.class);

  /** Messages from the previous process. They are handled first. */
  private final Deque<Signal.Message> backlog = new ArrayDeque<>(0);

  /** Messages and {@link ServerSignal}s. */
  private final Deque<Object> items = new ArrayDeque<>(0);

  private final ProcessSystem system;
  private final MessageCodec codec;

  /** The origins other than {@code OTHERS}. Null until there is one. */
  private @Nullable IdentityHashMap<Object, Origin> origins;

  HeldMessages(ProcessSystem system, MessageCodec codec) {
    this.system = system;
    this.codec = codec;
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
    backlog.addFirst(message);
    setOrigin(message, Origin.INIT);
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
      Object item = backlog.isEmpty() ? items.poll() : backlog.poll();
      if (!(item instanceof Signal.Message message) || !system.dropIfExpired(message)) {
        return item;
      }
    }
  }

  int size() {
    return backlog.size() + items.size();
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

  /** {@code restoredCalls} gets the reply addresses in the messages. */
  void addBacklog(List<HeldMessage> messages, Consumer<Alias> restoredCalls) {
    for (HeldMessage message : messages) {
      try {
        Object body = codec.decode(message.body(), restoredCalls);
        backlog.add(Signal.Message.withBudget(body, message.budgetMillis()));
      } catch (Exception e) {
        LOG.warn("dropped a message from the previous process: cannot decode it", e);
      }
    }
  }

  /**
   * Encodes the messages for the next process. Messages and signals stay queued in case the move
   * fails.
   *
   * @param dropped gets each message that cannot be encoded, with the reason
   */
  List<HeldMessage> encode(BiConsumer<Signal.Message, String> dropped) {
    var encoded = new ArrayList<HeldMessage>();
    var kept = new ArrayList<>();
    for (Object item = next(); item != null; item = next()) {
      try {
        if (item instanceof Signal.Message message) {
          encoded.add(new HeldMessage(codec.encode(message.body()), message.budgetMillis()));
        }
        kept.add(item);
      } catch (Exception e) {
        LOG.warn("dropped a message during a move: cannot encode {}", item, e);
        dropped.accept((Signal.Message) item, String.valueOf(e.getMessage()));
      }
    }
    items.addAll(kept);
    return encoded;
  }

  /**
   * Removes everything. Returns the messages, even expired ones, except the first {@code skipped}
   * of the last {@link #encode}. A backlog may have arrived since.
   */
  List<Signal.Message> drain(int skipped) {
    var messages = new ArrayList<>(backlog);
    Iterables.skip(Iterables.filter(items, Signal.Message.class), skipped).forEach(messages::add);
    backlog.clear();
    items.clear();
    origins = null;
    return messages;
  }
}
