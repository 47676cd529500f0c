package io.roster.core.registry;

import io.roster.core.identity.Pid;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Per-process counters on one node, with a sum per key. A process's counters are removed when it
 * exits. Thread-safe; keys must be immutable.
 *
 * @see <a href="https://github.com/uwiger/gproc">gproc's counters and aggregated counters</a>
 */
public final class Counters<K> {

  private final ProcessSystem system;
  private final ConcurrentHashMap<Pid, ConcurrentHashMap<K, Long>> byPid =
      new ConcurrentHashMap<>();
  private final ConcurrentHashMap<K, Sum> sums = new ConcurrentHashMap<>();
  private final ExitHook hook = this::release;

  private record Sum(long total, int parts) {

    private Sum plus(long amount, int more) {
      return new Sum(total + amount, parts + more);
    }
  }

  public Counters(ProcessSystem system) {
    this.system = system;
  }

  /**
   * Adds to a counter, which starts at zero. Returns the new value, or empty if the process is
   * dead.
   */
  public OptionalLong add(K key, Pid pid, long amount) {
    // compute() serializes all changes for one process, including its exit.
    long[] after = {0};
    var numbers =
        byPid.compute(
            pid,
            (sameKey, present) -> {
              if (present == null && !system.onExit(pid, hook)) {
                return null;
              }
              ConcurrentHashMap<K, Long> of = present == null ? new ConcurrentHashMap<>() : present;
              int more = of.containsKey(key) ? 0 : 1;
              after[0] = of.merge(key, amount, Long::sum);
              sums.merge(key, new Sum(amount, 1), (sum, initial) -> sum.plus(amount, more));
              return of;
            });
    return numbers == null ? OptionalLong.empty() : OptionalLong.of(after[0]);
  }

  /** Removes a counter. Returns whether it existed. */
  public boolean remove(K key, Pid pid) {
    boolean[] existed = {false};
    byPid.computeIfPresent(
        pid,
        (sameKey, of) -> {
          Long number = of.remove(key);
          if (number != null) {
            existed[0] = true;
            subtract(key, number);
          }
          if (!of.isEmpty()) {
            return of;
          }
          system.removeOnExit(pid, hook);
          return null;
        });
    return existed[0];
  }

  private void release(Pid pid, ExitReason reason) {
    byPid.computeIfPresent(
        pid,
        (key, of) -> {
          of.forEach(this::subtract);
          return null;
        });
  }

  private void subtract(K key, long number) {
    sums.computeIfPresent(key, (sameKey, sum) -> sum.parts == 1 ? null : sum.plus(-number, -1));
  }

  public long value(K key, Pid pid) {
    ConcurrentHashMap<K, Long> of = byPid.get(pid);
    return of == null ? 0 : of.getOrDefault(key, 0L);
  }

  /** The sum over all processes, in constant time. */
  public long sum(K key) {
    Sum sum = sums.get(key);
    return sum == null ? 0 : sum.total;
  }

  /** The number of keys. */
  public int size() {
    return sums.size();
  }
}
