package io.roster.node.fleet.internal.host.limit;

import io.roster.node.fleet.internal.activation.ActivationPorts.RowRoom;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps rows from growing faster than they can be stored and passivated. The workers of a type wait
 * while the store is behind them. If sends and timers fill the heap all the same, because their
 * workers are busy or declared, the large ones cannot grow.
 */
public final class RowLimits implements RowRoom {
  private static final int UNSTORED_DIVISOR = 10;
  private static final int YIELDING_DIVISOR = 32;

  /** {@link HeapWatch} passivates from a third on. */
  private static final int WORK_DIVISOR = 2;

  private record Line(String type, boolean yields) {}

  private final LongSupplier workersMax;
  private final AtomicLong work = new AtomicLong();

  // Changed under the lock of this object.
  private final Map<String, Long> unstored = new HashMap<>();

  /** Has the lines that are stopped. */
  private final Map<Line, SequencedSet<Runnable>> waiting = new ConcurrentHashMap<>();

  /** {@code workersMax} is the heap for running workers. */
  public RowLimits(LongSupplier workersMax) {
    this.workersMax = workersMax;
  }

  @Override
  public void addUnstored(String type, long bytes) {
    var woken = new ArrayList<Runnable>();
    synchronized (this) {
      long total = unstored.merge(type, bytes, Long::sum);
      update(new Line(type, false), total * UNSTORED_DIVISOR, woken);
      update(new Line(type, true), total * YIELDING_DIVISOR, woken);
    }
    woken.forEach(Runnable::run);
  }

  private void update(Line line, long weight, List<Runnable> woken) {
    if (weight > workersMax.getAsLong()) {
      waiting.computeIfAbsent(line, _ -> new LinkedHashSet<>());
    } else if (waiting.containsKey(line)) {
      woken.addAll(waiting.remove(line));
    }
  }

  @Override
  public boolean mayServe(String type, boolean yields, Runnable wake) {
    if (waiting.isEmpty()) {
      return true;
    }
    synchronized (this) {
      SequencedSet<Runnable> others = waiting.get(new Line(type, yields));
      if (others != null) {
        others.add(wake);
      }
      return others == null;
    }
  }

  @Override
  public void addWork(long bytes) {
    work.addAndGet(bytes);
  }

  @Override
  public Optional<String> refuseWork(long bytes) {
    return bytes > WorkerStore.SMALL_BYTES_MAX && work.get() > workersMax.getAsLong() / WORK_DIVISOR
        ? Optional.of("the sends and timers of running workers fill the heap of its node")
        : Optional.empty();
  }
}
