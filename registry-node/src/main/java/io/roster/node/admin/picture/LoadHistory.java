package io.roster.node.admin.picture;

import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.internal.metrics.NodeMeters;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The load of all nodes in the last 15 minutes. Thread-safe. */
final class LoadHistory {

  static final long SLOT_MILLIS = 2_000;
  static final long SPAN_MILLIS = 15 * 60_000;

  /** The loads of other nodes arrive within this time after the end of a slot. */
  private static final long SETTLE_MILLIS = 500;

  /**
   * One point of the charts. The components are JSON keys.
   *
   * @param messages per second, by node
   * @param p50 the median duration of calls in milliseconds; null without calls
   */
  record Point(
      long atMs,
      Map<String, Double> messages,
      @Nullable Double p50,
      @Nullable Double p99,
      long moves,
      long restarts,
      long mailbox,
      long mailboxMax) {}

  private static final class Slot {
    final Map<String, Double> messages = new HashMap<>();
    final long[] calls = new long[NodeMeters.BUCKETS.size() + 1];
    long moves;
    long restarts;
    long mailbox;
    long mailboxMax;
  }

  private final TreeMap<Long, Slot> slots = new TreeMap<>();

  synchronized void add(String node, Load load, long nowMillis) {
    long ended = nowMillis / SLOT_MILLIS - 1;
    // The time of arrival is more reliable than a clock that is far off.
    boolean isTimely = load.slot() >= ended - 1 && load.slot() <= ended + 1;
    var slot = slots.computeIfAbsent(isTimely ? load.slot() : ended, _ -> new Slot());
    if (load.messages() > 0) {
      slot.messages.merge(node, load.messages() * 1e3 / SLOT_MILLIS, Double::sum);
    }
    if (load.calls().size() == slot.calls.length) {
      Arrays.setAll(slot.calls, i -> slot.calls[i] + load.calls().get(i));
    }
    slot.moves += load.moves();
    slot.restarts += load.restarts();
    slot.mailbox += load.mailbox();
    slot.mailboxMax = Math.max(slot.mailboxMax, load.mailboxMax());
    slots.headMap(ended - SPAN_MILLIS / SLOT_MILLIS, true).clear();
  }

  /** The complete slots, by the time of their end. */
  synchronized Map<String, Point> points(long nowMillis) {
    var points = new HashMap<String, Point>();
    slots
        .headMap((nowMillis - SETTLE_MILLIS) / SLOT_MILLIS)
        .forEach(
            (number, slot) -> {
              long atMs = (number + 1) * SLOT_MILLIS;
              points.put(String.valueOf(atMs), point(atMs, slot));
            });
    return points;
  }

  private static Point point(long atMs, Slot slot) {
    return new Point(
        atMs,
        Map.copyOf(slot.messages),
        quantile(slot.calls, 0.5),
        quantile(slot.calls, 0.99),
        slot.moves,
        slot.restarts,
        slot.mailbox,
        slot.mailboxMax);
  }

  /** Interpolates within a bucket, like Prometheus's {@code histogram_quantile}. */
  private static @Nullable Double quantile(long[] calls, double quantile) {
    double rank = quantile * Arrays.stream(calls).sum();
    if (rank <= 0) {
      return null;
    }
    double lower = 0;
    for (int i = 0; i < NodeMeters.BUCKETS.size(); i++) {
      double upper = NodeMeters.BUCKETS.get(i).toNanos() / 1e6;
      if (rank <= calls[i]) {
        return Math.round(1e3 * (lower + (upper - lower) * rank / calls[i])) / 1e3;
      }
      rank -= calls[i];
      lower = upper;
    }
    return lower;
  }
}
