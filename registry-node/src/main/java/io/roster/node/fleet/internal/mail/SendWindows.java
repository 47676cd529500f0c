package io.roster.node.fleet.internal.mail;

import static java.util.Objects.requireNonNull;

import io.roster.net.internal.mail.Packed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the reliable sends that all workers of a node have in flight to one receiver. The other
 * senders wait in order, without any attempt or write. Thread-safe.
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

    boolean hasRoom() {
      return inFlight + promised < WEIGHT_MAX;
    }
  }

  private final Map<Addressee, Window> windows = new LinkedHashMap<>();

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
    if (window.hasRoom() && window.waiters.isEmpty()) {
      window.promised += weight;
      return true;
    }
    window.waiters.add(new Waiter(weight, wake));
    return false;
  }

  public synchronized void onPosted(Addressee to, long weight) {
    Window window = windows.computeIfAbsent(to, _ -> new Window());
    window.promised = Math.max(0, window.promised - weight);
    window.inFlight += weight;
  }

  public void onAnswered(Addressee to, long weight) {
    synchronized (this) {
      requireNonNull(windows.get(to)).inFlight -= weight;
    }
    wake(to);
  }

  /** Must run regularly, because a sender may end or block before it uses its turn. */
  public void forgetPromises() {
    List<Addressee> receivers;
    synchronized (this) {
      windows.values().forEach(window -> window.promised = 0);
      receivers = List.copyOf(windows.keySet());
    }
    receivers.forEach(this::wake);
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
    window.promised = Math.max(0, window.promised - unused);
    Waiter waiter = window.hasRoom() ? window.waiters.poll() : null;
    if (waiter != null) {
      window.promised += waiter.weight;
    } else if (window.inFlight + window.promised == 0) {
      windows.remove(to);
    }
    return waiter;
  }
}
