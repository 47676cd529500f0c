package io.roster.node.fleet.internal.mail;

import static java.util.Objects.requireNonNull;

import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the reliable sends that all workers of a node have in flight to one receiver. The other
 * senders wait in order, without any attempt or write. Thread-safe.
 *
 * <p>The node has a limit too. From half of it on, only receivers with nothing in flight get more.
 * At the limit, they get only small posts.
 */
public final class SendWindows {

  static final long WEIGHT_MAX = 1 << 20;

  /** A window holds 512 small messages. */
  private static final int POST_WEIGHT = 2 << 10;

  private record Waiter(long weight, BooleanSupplier wake) {}

  private static final class Window {
    final Deque<Waiter> waiters = new ArrayDeque<>(0);
    long inFlight;

    /** What senders may post once their writes are stored. */
    long promised;

    long weight() {
      return inFlight + promised;
    }
  }

  private final Map<Addressee, Window> windows = new LinkedHashMap<>();

  /** The receivers that have nothing in flight, and wait for the node's limit. */
  private final SequencedSet<Addressee> starved = new LinkedHashSet<>();

  private final long totalMax;
  private long total;

  public SendWindows(long totalMax) {
    this.totalMax = totalMax;
  }

  /** A receiver without room that awaits no answer is noted as starved. */
  private boolean promise(Addressee to, Window window, long weight) {
    boolean isEmpty = window.weight() == 0;
    boolean hasRoom =
        isEmpty
            ? total < totalMax || weight <= WorkerStore.SMALL_BYTES_MAX
            : window.weight() < WEIGHT_MAX && total < totalMax / 2;
    if (hasRoom) {
      window.promised += weight;
      total += weight;
    } else if (isEmpty) {
      starved.add(to);
    }
    return hasRoom;
  }

  private void revoke(Window window, long weight) {
    long revoked = Math.min(window.promised, weight);
    window.promised -= revoked;
    total -= revoked;
  }

  public static long weigh(Packed message) {
    return POST_WEIGHT + (long) message.bytes();
  }

  /**
   * Returns whether the sender may post now.
   *
   * @param wake otherwise tells it later, and returns false if it has ended
   */
  public synchronized boolean mayPost(Addressee to, long weight, BooleanSupplier wake) {
    Window window = windows.computeIfAbsent(to, _ -> new Window());
    if (window.waiters.isEmpty() && promise(to, window, weight)) {
      return true;
    }
    window.waiters.add(new Waiter(weight, wake));
    return false;
  }

  public synchronized void onPosted(Addressee to, long weight) {
    Window window = windows.computeIfAbsent(to, _ -> new Window());
    revoke(window, weight);
    total += weight;
    window.inFlight += weight;
  }

  public void onAnswered(Addressee to, long weight) {
    synchronized (this) {
      requireNonNull(windows.get(to)).inFlight -= weight;
      total -= weight;
    }
    wakeStarved();
    wake(to);
  }

  /** Must run regularly, because a sender may end or block before it uses its turn. */
  public void forgetPromises() {
    List<Addressee> receivers;
    synchronized (this) {
      windows.values().forEach(window -> revoke(window, window.promised));
      receivers = List.copyOf(windows.keySet());
    }
    wakeStarved();
    receivers.forEach(this::wake);
  }

  private void wakeStarved() {
    for (Addressee to = nextStarved(); to != null; to = nextStarved()) {
      wake(to);
    }
  }

  private synchronized @Nullable Addressee nextStarved() {
    return total < totalMax && !starved.isEmpty() ? starved.removeFirst() : null;
  }

  private void wake(Addressee to) {
    Waiter waiter = next(to, 0);
    while (waiter != null) {
      waiter = next(to, waiter.wake.getAsBoolean() ? 0 : waiter.weight);
    }
  }

  private synchronized @Nullable Waiter next(Addressee to, long unused) {
    Window window = windows.get(to);
    if (window == null) {
      return null;
    }
    revoke(window, unused);
    Waiter waiter = window.waiters.peek();
    if (waiter == null && window.weight() == 0) {
      windows.remove(to);
    }
    return waiter != null && promise(to, window, waiter.weight) ? window.waiters.remove() : null;
  }
}
