package io.roster.node.fleet.internal;

import com.google.common.collect.Iterables;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.Signal;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Messages that a worker's process has received but not handled. Confined to the process. */
final class HeldMessages {

  private static final Logger LOG = LoggerFactory.getLogger(HeldMessages.class);

  /** Messages from the previous process. They are handled first. */
  private final Deque<Signal.Message> backlog = new ArrayDeque<>();

  /** Messages and {@link ServerSignal}s. */
  private final Deque<Object> items = new ArrayDeque<>();

  private final ProcessSystem system;
  private final MessageCodec codec;

  HeldMessages(ProcessSystem system, MessageCodec codec) {
    this.system = system;
    this.codec = codec;
  }

  void add(Object item) {
    items.add(item);
  }

  void addFirst(Object body) {
    backlog.addFirst(new Signal.Message(body));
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

  void addBacklog(List<HeldMessage> messages) {
    for (HeldMessage message : messages) {
      try {
        Object body = codec.decode(message.body());
        backlog.add(Signal.Message.withBudget(body, message.budgetMillis()));
      } catch (Exception e) {
        LOG.warn("dropped a message from the previous process: cannot decode it", e);
      }
    }
  }

  /**
   * Encodes the messages for the next process. Messages and signals stay queued in case the move
   * fails.
   */
  List<HeldMessage> encode() {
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
    return messages;
  }
}
