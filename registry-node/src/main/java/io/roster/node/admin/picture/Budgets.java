package io.roster.node.admin.picture;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.codec.internal.collection.Surrogates;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The budget of this node, and those that the others have reported. Thread-safe. */
final class Budgets {
  private static final int LARGEST_MAX = 5;
  private static final int NAME_MAX = 200;
  private static final long SLOTS = 60_000 / LoadHistory.SLOT_MILLIS;
  static final long FRESH_MILLIS = 5 * LoadHistory.SLOT_MILLIS;

  private record Reported(BudgetStatus status, long atMillis) {}

  private final ByteBudget budget;
  private final Map<String, Reported> byNode = new ConcurrentHashMap<>();

  /** The counts at the start of each slot of the last minute. Never empty. */
  private final Deque<ByteBudget.Usage> earlier = new ConcurrentLinkedDeque<>();

  Budgets(ByteBudget budget) {
    this.budget = budget;
    earlier.add(new ByteBudget.Usage(0, 0, 0, 0, List.of()));
  }

  /** Ends a slot. Only one thread calls it. */
  BudgetStatus sample() {
    earlier.addLast(budget.usage(0));
    if (earlier.size() > SLOTS + 1) {
      earlier.removeFirst();
    }
    return own();
  }

  BudgetStatus own() {
    var before = earlier.getFirst();
    var now = budget.usage(LARGEST_MAX);
    return new BudgetStatus(
        now.limitBytes(),
        now.usedBytes(),
        now.refused() - before.refused(),
        now.dropped() - before.dropped(),
        now.largest().stream()
            .map(
                it ->
                    new BudgetStatus.Waiting(
                        it.kind(), shorten(it.name()), it.bytes(), it.refused()))
            .toList());
  }

  /** A label can be any text, and a frame cannot carry half of a surrogate pair. */
  static String shorten(String name) {
    return Surrogates.replaceLone(Ascii.truncate(name, NAME_MAX, "…"));
  }

  void add(String node, BudgetStatus status, long nowMillis) {
    forgetStale(nowMillis);
    byNode.put(node, new Reported(status, nowMillis));
  }

  /** Omits nodes that have stopped reporting, and those of a version without a budget. */
  SortedMap<String, BudgetStatus> byNode(long nowMillis) {
    forgetStale(nowMillis);
    return new TreeMap<>(Maps.transformValues(byNode, Reported::status));
  }

  private void forgetStale(long nowMillis) {
    byNode.values().removeIf(it -> nowMillis - it.atMillis > FRESH_MILLIS);
  }
}
