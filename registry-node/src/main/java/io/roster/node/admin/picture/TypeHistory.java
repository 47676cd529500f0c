package io.roster.node.admin.picture;

import static io.roster.node.admin.picture.LoadHistory.SLOT_MILLIS;
import static io.roster.node.admin.picture.LoadHistory.SPAN_MILLIS;

import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the workers of each type did on all nodes in the last 15 minutes. Thread-safe. */
final class TypeHistory {

  private static final long MINUTE_SLOTS = 60_000 / SLOT_MILLIS;

  /**
   * One type in the period that ends at {@code atMs}. The components are JSON keys.
   *
   * @param calls as the callers count them, including the {@code failedCalls}
   * @param failures of handlers, processes and starts
   */
  record Figures(
      long atMs,
      long messages,
      long calls,
      long failedCalls,
      long failures,
      @Nullable Percentiles callerMs,
      @Nullable Percentiles workerMs,
      @Nullable Percentiles stateBytes) {

    static Figures of(long slot, TypeUsage usage) {
      return new Figures(
          (slot + 1) * SLOT_MILLIS,
          usage.messages(),
          usage.calls().count(),
          usage.failedCalls(),
          usage.failures(),
          Percentiles.inMillis(usage.calls()),
          Percentiles.inMillis(usage.handled()),
          Percentiles.inBytes(usage.states()));
    }
  }

  private final TreeMap<Long, Map<String, Figures>> points = new TreeMap<>();

  /** Only the last minute keeps its buckets. */
  private final TreeMap<Long, Map<String, TypeUsage>> recent = new TreeMap<>();

  /** For each type that has done anything: the sizes in the last slot that had some. */
  private final Map<String, Distribution> lastStates = new HashMap<>();

  synchronized void add(Usage usage, long nowMillis) {
    long slot = LoadHistory.timely(usage.slot(), nowMillis);
    var sums = recent.computeIfAbsent(slot, _ -> new HashMap<>());
    var figures = points.computeIfAbsent(slot, _ -> new HashMap<>());
    for (var entry : usage.types().entrySet()) {
      TypeUsage sum = sums.merge(entry.getKey(), entry.getValue(), TypeUsage::plus);
      figures.put(entry.getKey(), Figures.of(slot, sum));
      lastStates.merge(entry.getKey(), sum.states(), (old, it) -> it.count() > 0 ? it : old);
    }
    long open = LoadHistory.firstOpen(nowMillis);
    recent.headMap(open - MINUTE_SLOTS).clear();
    points.headMap(open - SPAN_MILLIS / SLOT_MILLIS).clear();
  }

  synchronized Set<String> types() {
    return Set.copyOf(lastStates.keySet());
  }

  /** If no state was written or read in that time, the sizes are the last known ones. */
  synchronized Figures lastMinute(String type, long nowMillis) {
    long open = LoadHistory.firstOpen(nowMillis);
    TypeUsage sum =
        recent.subMap(open - MINUTE_SLOTS, open).values().stream()
            .map(types -> types.get(type))
            .filter(Objects::nonNull)
            .reduce(TypeUsage.NONE, TypeUsage::plus);
    Distribution none = Distribution.EMPTY;
    Distribution known = sum.states().count() > 0 ? none : lastStates.getOrDefault(type, none);
    return Figures.of(open - 1, sum.plus(new TypeUsage(0, 0, 0, none, none, known)));
  }

  /** The complete slots, oldest first. */
  synchronized List<Figures> points(String type, long nowMillis) {
    var all = new ArrayList<Figures>();
    for (var slot : points.headMap(LoadHistory.firstOpen(nowMillis)).entrySet()) {
      Figures figures = slot.getValue().get(type);
      all.add(figures == null ? Figures.of(slot.getKey(), TypeUsage.NONE) : figures);
    }
    return all;
  }
}
