package io.roster.core.internal.budget;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts an object once, however many waiting messages contain it. Thread-safe. */
final class SharedBytes {
  private record Held(long bytes, boolean isOverdraft, int holders) {
    Held plus(int more) {
      return new Held(bytes, isOverdraft, holders + more);
    }
  }

  private final ByteBudget budget;
  private final Map<Long, Held> byKey = new ConcurrentHashMap<>();

  SharedBytes(ByteBudget budget) {
    this.budget = budget;
  }

  void hold(Weight weight, boolean isOverdraft) {
    byKey.compute(
        weight.key(),
        (key, held) -> {
          if (held != null) {
            return held.plus(1);
          }
          budget.count(weight.sharedBytes(), isOverdraft);
          return new Held(weight.sharedBytes(), isOverdraft, 1);
        });
  }

  void release(Weight weight) {
    byKey.computeIfPresent(
        weight.key(),
        (key, held) -> {
          if (held.holders > 1) {
            return held.plus(-1);
          }
          budget.count(-held.bytes, held.isOverdraft);
          return null;
        });
  }
}
