package io.roster.node.fleet.internal.host.limit;

import io.roster.node.fleet.internal.activation.ActivationPorts.RowRoom;
import io.roster.node.fleet.internal.store.WorkerStore;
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

  // HeapWatch passivates from a third on, which lies between these two.
  private static final int CROWDED_DIVISOR = 4;
  private static final int WORK_DIVISOR = 2;

  private record Line(String type, boolean yields) {}

  private final LongSupplier workersMax;
  private final AtomicLong work = new AtomicLong();

  /** Without a lock, because rows that waited for one would be in memory but not yet counted. */
  private final Map<String, AtomicLong> unstored = new ConcurrentHashMap<>();

  /** A set changes only inside the map's atomic methods. */
  private final Map<Line, SequencedSet<Runnable>> waiting = new ConcurrentHashMap<>();

  /** {@code workersMax} is the heap for running workers. */
  public RowLimits(LongSupplier workersMax) {
    this.workersMax = workersMax;
  }

  @Override
  public void addUnstored(String type, long bytes) {
    unstored.computeIfAbsent(type, _ -> new AtomicLong()).addAndGet(bytes);
    if (bytes < 0) {
      linesOf(type).forEach(this::wakeIfOpen);
    }
  }

  @Override
  public boolean mayServe(String type, boolean yields, Runnable wake) {
    var line = new Line(type, yields);
    if (isOpen(line)) {
      return true;
    }
    waiting.compute(
        line,
        (_, others) -> {
          SequencedSet<Runnable> wakes = others == null ? new LinkedHashSet<>() : others;
          wakes.add(wake);
          return wakes;
        });
    wakeIfOpen(line); // the store may have caught up in between
    return false;
  }

  @Override
  public void forget(String type, Runnable wake) {
    for (Line line : linesOf(type)) {
      waiting.computeIfPresent(
          line,
          (_, wakes) -> {
            wakes.remove(wake);
            return wakes;
          });
    }
  }

  private static List<Line> linesOf(String type) {
    return List.of(new Line(type, false), new Line(type, true));
  }

  private boolean isOpen(Line line) {
    AtomicLong bytes = unstored.get(line.type);
    int divisor = line.yields ? YIELDING_DIVISOR : UNSTORED_DIVISOR;
    return bytes == null || bytes.get() * divisor <= workersMax.getAsLong();
  }

  private void wakeIfOpen(Line line) {
    SequencedSet<Runnable> woken = isOpen(line) ? waiting.remove(line) : null;
    if (woken != null) {
      woken.forEach(Runnable::run);
    }
  }

  @Override
  public void addWork(long bytes) {
    work.addAndGet(bytes);
  }

  @Override
  public boolean isCrowded() {
    return work.get() > workersMax.getAsLong() / CROWDED_DIVISOR;
  }

  @Override
  public Optional<String> refuseWork(long bytes) {
    return bytes > WorkerStore.SMALL_BYTES_MAX && work.get() > workersMax.getAsLong() / WORK_DIVISOR
        ? Optional.of("the sends and timers of running workers fill the heap of its node")
        : Optional.empty();
  }
}
