package io.roster.core.internal.process;

import static java.lang.invoke.ConstantBootstraps.fieldVarHandle;
import static java.lang.invoke.MethodHandles.lookup;

import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.MessageSampler;
import io.roster.core.signal.Signal;
import java.lang.invoke.VarHandle;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The message queue of a process: lock-free, with many producers and one consumer. */
@SuppressWarnings("ReferenceEquality") // the end marker and nodes are compared by identity
final class Mailbox {

  /*
   * Vyukov's linked queue with two additions. First, close() appends an end marker, so each offer
   * is either rejected or visible to the closing thread. Second, each node stores its index, so
   * the length needs no contended counter. A producer updates the tail and then links the previous
   * node. The queue looks empty in between, which is harmless because the producer wakes the
   * process afterwards.
   */

  /** An item that the runner executes between two messages. */
  @FunctionalInterface
  interface SystemTask {
    void run();
  }

  enum Offer {
    TAKEN,
    FULL,
    CLOSED,
    /** It is a sample for the budget, and needs {@link #offerWeighed}. */
    UNWEIGHED
  }

  /** {@code next == this} marks a node that the consumer has passed. */
  private static class Node {
    private @Nullable Object body;
    private int index;
    private volatile @Nullable Node next;

    private Node(@Nullable Object body) {
      this.body = body;
    }
  }

  private static final class ChargedNode extends Node {
    private @Nullable Charge charge;

    private ChargedNode(Object body, Charge charge) {
      super(body);
      this.charge = charge;
    }
  }

  private static final long BACK_OFF_NANOS = 3_000;
  private static final Object CLOSED = new Object();
  private static final VarHandle TAIL =
      fieldVarHandle(lookup(), "tail", VarHandle.class, Mailbox.class, Node.class);
  private static final VarHandle HEAD =
      fieldVarHandle(lookup(), "head", VarHandle.class, Mailbox.class, Node.class);
  private static final VarHandle RELEASED =
      fieldVarHandle(lookup(), "released", VarHandle.class, Mailbox.class, int.class);
  private static final VarHandle NEXT =
      fieldVarHandle(lookup(), "next", VarHandle.class, Node.class, Node.class);

  /** The last node that was polled; its successor is the oldest message. */
  private volatile Node head;

  private volatile Node tail;

  private final int lengthMax;

  /**
   * The number of messages that no longer count against the limit: {@code head.index}, less those
   * that the process has taken and deferred. Only the consumer writes it.
   */
  private volatile int released;

  /** The index of the next sample. Producers race for it, which only shifts a sample. */
  private int weighAt;

  /** Null until a message is weighed. */
  volatile @Nullable MailboxBacklog backlog;

  /** The monitors of {@link #flushLater} since the last sweep. Confined to the consumer. */
  private @Nullable Set<Ref> flushed;

  Mailbox(int lengthMax) {
    this.lengthMax = lengthMax;
    var stub = new Node(null);
    head = stub;
    tail = stub;
  }

  /** Appends a system message, ignoring the limit. */
  Offer offer(Object body) {
    return append(new Node(body), Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  /**
   * Appends a user message unless the mailbox is full. Samples begin at a length of {@code
   * weighFrom}.
   */
  Offer offerBounded(Object body, int weighFrom) {
    return append(new Node(body), lengthMax, weighFrom);
  }

  /** Takes over the charge, also if it rejects the message. */
  Offer offerWeighed(Object body, @Nullable Charge charge, boolean ignoresLimit) {
    Node node = charge == null ? new Node(body) : new ChargedNode(body, charge);
    Offer offer = append(node, ignoresLimit ? Integer.MAX_VALUE : lengthMax, Integer.MAX_VALUE);
    if (offer != Offer.TAKEN && charge != null) {
      charge.release();
    }
    return offer;
  }

  int nextIndex() {
    return tail.index + 1;
  }

  void weighAt(int index) {
    weighAt = index;
  }

  /** Removes the charge of the message that was taken last. Only the consumer may call it. */
  @Nullable Charge takeCharge() {
    return takeCharge(head);
  }

  private static @Nullable Charge takeCharge(Node node) {
    if (!(node instanceof ChargedNode charged)) {
      return null;
    }
    Charge charge = charged.charge;
    charged.charge = null;
    return charge;
  }

  private void releaseCharge() {
    Charge charge = takeCharge();
    if (charge != null) {
      charge.release();
    }
  }

  /**
   * Moves the matching messages of a closed mailbox, ignoring the limit. Only the consumer may call
   * it.
   */
  void moveTo(Mailbox other, Predicate<Object> wanted) {
    releaseCharge();
    for (Node at = awaitNext(head); at.body != CLOSED; at = awaitNext(at)) {
      Charge charge = takeCharge(at);
      if (at.body != null && wanted.test(at.body)) {
        var unused = other.offerWeighed(at.body, charge, true);
      } else if (charge != null) {
        charge.release();
      }
    }
  }

  int lengthMax() {
    return lengthMax;
  }

  /** Sets the number of polled messages that still count against the limit. */
  void postpone(int count) {
    RELEASED.setRelease(this, head.index - count);
  }

  /** Stops counting one message of {@link #take}. */
  void release() {
    RELEASED.setRelease(this, released + 1);
  }

  boolean hasRoom() {
    return length() < lengthMax;
  }

  private Offer append(Node node, int max, int weighFrom) {
    while (true) {
      Node last = tail;
      if (last.body == CLOSED) {
        return Offer.CLOSED;
      }
      int length = last.index - released;
      if (length >= max) {
        return Offer.FULL;
      }
      node.index = last.index + 1;
      int untilSample = weighAt - node.index;
      if (length >= weighFrom && (untilSample <= 0 || untilSample > MessageSampler.STRIDE_MAX)) {
        return Offer.UNWEIGHED;
      }
      if (TAIL.compareAndSet(this, last, node)) {
        last.next = node;
        return Offer.TAKEN;
      }
      backOff();
    }
  }

  /** Lets the producer that won append many messages while the tail stays in its core's cache. */
  private static void backOff() {
    long began = System.nanoTime();
    while (System.nanoTime() - began < BACK_OFF_NANOS) {
      Thread.onSpinWait();
    }
  }

  /**
   * Releases the charge of the previous message, and takes the next unless the owner is suspended.
   * It counts against the limit until {@link #release}.
   */
  @Nullable Object take(ProcessCell owner) {
    Node last = head;
    if (last instanceof ChargedNode) {
      releaseCharge();
    }
    Node first = last.next;
    // In this order, so that a message sent after the suspension is never taken.
    if (first == null || owner.isSuspended()) {
      return null;
    }
    Object body = first.body;
    if (body == CLOSED) {
      return null;
    }
    first.body = null;
    // Release order is enough: a thread that sees the self-link also sees the new head.
    HEAD.setRelease(this, first);
    // Prevents dead nodes in the old GC generation from retaining young ones.
    NEXT.setRelease(last, last);
    return body;
  }

  boolean isEmpty() {
    Node first = head.next;
    return first == null || first.body == CLOSED;
  }

  int length() {
    int length = tail.index - released;
    return tail.body == CLOSED ? length - 1 : length;
  }

  /** Rejects all further offers. Idempotent. */
  void close() {
    var node = new Node(CLOSED);
    while (true) {
      Node last = tail;
      if (last.body == CLOSED) {
        return;
      }
      node.index = last.index + 1;
      if (TAIL.compareAndSet(this, last, node)) {
        last.next = node;
        return;
      }
    }
  }

  /**
   * Visits the messages of a closed mailbox, from any thread. May skip messages that are polled
   * concurrently.
   */
  void peekClosed(Consumer<Object> action) {
    Node at = head;
    while (true) {
      Node next = awaitNext(at);
      if (next == at) {
        at = head;
        continue;
      }
      Object body = next.body;
      if (body == CLOSED) {
        return;
      }
      if (body != null) {
        action.accept(body);
      }
      at = next;
    }
  }

  /** Removes the first matching message. Only the consumer may call it. */
  boolean remove(Predicate<Object> unwanted) {
    Node found = find(unwanted);
    if (found != null) {
      found.body = REMOVED;
    }
    return found != null;
  }

  /**
   * Has the consumer skip a monitor's {@code Down}, where {@link #remove} would scan too far. One
   * sweep serves all such calls, and scans only what has arrived since the first.
   */
  void flushLater(Ref monitor) {
    if (flushed == null) {
      flushed = new HashSet<>();
      var unused = offer((SystemTask) this::sweep);
    }
    flushed.add(monitor);
  }

  /** Only the consumer may call it. */
  boolean isFlushed(Signal.Down down) {
    return flushed != null && flushed.contains(down.ref());
  }

  private void sweep() {
    for (Node at = head.next; at != null; at = at.next) {
      if (at.body instanceof Signal.Down down && isFlushed(down)) {
        at.body = REMOVED;
      }
    }
    flushed = null;
  }

  /** Only the consumer may call it. */
  boolean contains(Predicate<Object> wanted) {
    return find(wanted) != null;
  }

  private @Nullable Node find(Predicate<Object> wanted) {
    Node at = head.next;
    while (at != null && at.body != CLOSED) {
      Object body = at.body;
      if (body != null && wanted.test(body)) {
        return at;
      }
      at = at.next;
    }
    return null;
  }

  /** The placeholder for a removed message. */
  private static final SystemTask REMOVED = () -> {};

  private static Node awaitNext(Node node) {
    Node next = node.next;
    while (next == null) {
      Thread.onSpinWait();
      next = node.next;
    }
    return next;
  }
}
