package io.roster.node.fleet.internal;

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

/**
 * What a worker's process has taken out of its mailbox, or been given by the process before it, and
 * has not handled yet. Confined to the process.
 */
final class HeldMessages {

  private static final Logger LOG = LoggerFactory.getLogger(HeldMessages.class);

  /** Comes first: of the process before this one. */
  private final Deque<Signal.Message> backlog = new ArrayDeque<>();

  /** Messages with their deadlines, and {@link ServerSignal}s. */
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

  /** Adds a message of the server's own, which comes before all others. */
  void addFirst(Object body) {
    backlog.addFirst(new Signal.Message(body));
  }

  /** Takes the next message whose caller still waits, or signal; null if there is none. */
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

  /** Adds messages of the process before this one. */
  void takeBacklog(List<HeldMessage> messages) {
    for (HeldMessage message : messages) {
      try {
        Object body = codec.decode(message.body());
        backlog.add(Signal.Message.withBudget(body, message.budgetMillis()));
      } catch (Exception e) {
        LOG.warn("a message of the process before this one cannot be read", e);
      }
    }
  }

  /**
   * What the next process is to handle. Keeps it, with the signals: they tell of what this process
   * did, and only matter if it goes on after all.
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
        LOG.warn("a message cannot be sent to the next process: {}", item, e);
      }
    }
    items.addAll(kept);
    return encoded;
  }

  /** Takes all messages but the first {@code skipped}, those among them that have expired. */
  List<Signal.Message> drain(int skipped) {
    var messages = new ArrayList<>(backlog);
    for (Object item : items) {
      if (item instanceof Signal.Message message) {
        messages.add(message);
      }
    }
    backlog.clear();
    items.clear();
    return messages.subList(Math.min(skipped, messages.size()), messages.size());
  }
}
