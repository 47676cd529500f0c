package io.roster.node.admin.picture;

import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.admin.picture.AdminFrame.Resources;
import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The load of all nodes in the last 15 minutes. Thread-safe.
 *
 * <p>Peers send their load all the time. Fetching it for a reader would lose the history of a node
 * that has crashed.
 */
final class LoadHistory {

  static final long SLOT_MILLIS = 2_000;
  static final long SPAN_MILLIS = 15 * 60_000;

  /** The loads of other nodes arrive within this time after the end of a slot. */
  private static final long SETTLE_MILLIS = 500;

  /**
   * One point of the charts. The components are JSON keys.
   *
   * @param messages per second, by node
   * @param p50 the median duration of calls at the workers, in milliseconds; null without calls
   * @param calls in this slot, as the callers count them, including the {@code failedCalls}
   */
  record Point(
      long atMs,
      Map<String, Double> messages,
      @Nullable Double p50,
      @Nullable Double p99,
      long moves,
      long restarts,
      long mailbox,
      long mailboxMax,
      long calls,
      long failedCalls,
      @Nullable Percentiles callerMs,
      @Nullable Percentiles storeWriteMs,
      @Nullable Percentiles storeReadMs,
      Map<String, Resources> resources) {}

  private static final class Slot {
    final Map<String, Double> messages = new HashMap<>();
    final Map<String, Resources> resources = new HashMap<>();
    Distribution handled = Distribution.EMPTY;
    Distribution calls = Distribution.EMPTY;
    Distribution storeWrites = Distribution.EMPTY;
    Distribution storeReads = Distribution.EMPTY;
    long failedCalls;
    long moves;
    long restarts;
    long mailbox;
    long mailboxMax;

    /** Null if it has to be computed. */
    @Nullable Point point;
  }

  private final TreeMap<Long, Slot> slots = new TreeMap<>();

  /** The time of arrival is more reliable than the slot of a clock that is far off. */
  static long timely(long slot, long nowMillis) {
    long ended = nowMillis / SLOT_MILLIS - 1;
    return slot >= ended - 1 && slot <= ended + 1 ? slot : ended;
  }

  /** The first slot for which loads may still arrive. */
  static long firstOpen(long nowMillis) {
    return (nowMillis - SETTLE_MILLIS) / SLOT_MILLIS;
  }

  synchronized void add(String node, Usage usage, long nowMillis) {
    Slot slot = change(usage.slot(), nowMillis);
    TypeUsage all = usage.allTypes();
    slot.resources.put(node, usage.resources());
    slot.handled = slot.handled.plus(all.handled());
    slot.calls = slot.calls.plus(all.calls());
    slot.failedCalls += all.failedCalls();
    slot.storeWrites = slot.storeWrites.plus(usage.storeWrites());
    slot.storeReads = slot.storeReads.plus(usage.storeReads());
  }

  synchronized void add(String node, Load load, long nowMillis) {
    Slot slot = change(load.slot(), nowMillis);
    if (load.messages() > 0) {
      slot.messages.merge(node, load.messages() * 1e3 / SLOT_MILLIS, Double::sum);
    }
    slot.moves += load.moves();
    slot.restarts += load.restarts();
    slot.mailbox += load.mailbox();
    slot.mailboxMax = Math.max(slot.mailboxMax, load.mailboxMax());
  }

  private Slot change(long number, long nowMillis) {
    slots.headMap((nowMillis - SPAN_MILLIS) / SLOT_MILLIS).clear();
    Slot slot = slots.computeIfAbsent(timely(number, nowMillis), _ -> new Slot());
    slot.point = null;
    return slot;
  }

  /** The complete slots, by the time of their end. */
  synchronized Map<String, Point> points(long nowMillis) {
    var points = new HashMap<String, Point>();
    slots
        .headMap(firstOpen(nowMillis))
        .forEach(
            (number, slot) -> {
              long atMs = (number + 1) * SLOT_MILLIS;
              if (slot.point == null) {
                slot.point = point(atMs, slot);
              }
              points.put(String.valueOf(atMs), slot.point);
            });
    return points;
  }

  private static Point point(long atMs, Slot slot) {
    Percentiles handled = Percentiles.inMillis(slot.handled);
    return new Point(
        atMs,
        Map.copyOf(slot.messages),
        handled == null ? null : handled.p50(),
        handled == null ? null : handled.p99(),
        slot.moves,
        slot.restarts,
        slot.mailbox,
        slot.mailboxMax,
        slot.calls.count(),
        slot.failedCalls,
        Percentiles.inMillis(slot.calls),
        Percentiles.inMillis(slot.storeWrites),
        Percentiles.inMillis(slot.storeReads),
        Map.copyOf(slot.resources));
  }
}
