package io.roster.node.fleet.internal.activation;

import com.google.common.collect.Iterables;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.Charge;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.Signal;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.activation.CodeRun.Origin;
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

  /** Null while no held message has a charge. */
  private @Nullable IdentityHashMap<Object, Charge> charges;

  /** That of the item which {@link #next} has returned. */
  private @Nullable Charge current;

  /** Whether the item is for the durable mailbox before it is for the server. */
  static boolean isMail(Object item) {
    return item instanceof Signal.Message message
        && (message.body() instanceof OnceCall || message.body() instanceof MailMessage);
  }

  /** Keeps the charge until the held item is handled or removed. */
  public void setCharge(Object item, @Nullable Charge charge) {
    if (charge != null) {
      charges = charges == null ? new IdentityHashMap<>(2) : charges;
      release(charges.put(item, charge));
    }
  }

  private @Nullable Charge removeCharge(@Nullable Object item) {
    if (charges == null) {
      return null;
    }
    Charge charge = charges.remove(item);
    charges = charges.isEmpty() ? null : charges;
    return charge;
  }

  private static void release(@Nullable Charge charge) {
    if (charge != null) {
      charge.release();
    }
  }

  /** Takes over the charge of the item that {@link #next} has returned. */
  @Nullable Charge takeCharge() {
    Charge charge = current;
    current = null;
    return charge;
  }

  /** The item that {@link #next} has returned needs no more memory. */
  void releaseCharge() {
    release(takeCharge());
  }

  /** Whether the messages are large or many enough to draw from the budget. */
  boolean hasCharges() {
    return charges != null;
  }

  public void add(Object item, Origin origin) {
    items.add(item);
    if (origin != Origin.OTHERS) {
      origins = origins == null ? new IdentityHashMap<>(2) : origins;
      origins.put(item, origin);
    }
  }

  /** Makes the item that {@link #next} has returned the next one again. */
  void putBack(Object item) {
    items.addFirst(item);
    setCharge(item, takeCharge());
  }

  /** The origin of the item that {@link #next} has returned. Call it once. */
  Origin takeOrigin(Object item) {
    Origin origin = origins == null ? null : origins.remove(item);
    return origin == null ? Origin.OTHERS : origin;
  }

  /** Removes the next signal or unexpired message. */
  @Nullable Object next(CallerPort callers) {
    while (true) {
      releaseCharge();
      Object item = items.poll();
      current = removeCharge(item);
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

  /** Whether all held messages are mail. Each new id asks, so it avoids a stream. */
  boolean hasOnlyMail() {
    for (Object item : items) {
      if (item instanceof Signal.Message && !isMail(item)) {
        return false;
      }
    }
    return true;
  }

  /** Removes and returns the messages that match. */
  List<Signal.Message> remove(Predicate<Signal.Message> isUnwanted) {
    var removed = new ArrayList<Signal.Message>();
    items.removeIf(
        it -> it instanceof Signal.Message one && isUnwanted.test(one) && removed.add(one));
    removed.forEach(it -> release(removeCharge(it)));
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
      origins.keySet().forEach(it -> release(removeCharge(it)));
      Iterables.filter(origins.keySet(), Signal.Message.class)
          .forEach(it -> dropped.add(it.body()));
    }
    origins = null;
    return dropped;
  }

  /** Removes everything. Returns the messages, even expired ones. */
  List<Signal.Message> drain() {
    List<Signal.Message> messages = messages().toList();
    items.forEach(it -> release(removeCharge(it)));
    items.clear();
    origins = null;
    return messages;
  }
}
