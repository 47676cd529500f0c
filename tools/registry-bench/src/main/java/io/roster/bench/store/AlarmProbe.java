package io.roster.bench.store;

import static io.roster.bench.Harness.TIMEOUT;

import com.google.common.primitives.Doubles;
import io.roster.bench.load.LoadServer;
import io.roster.bench.load.Polling;
import io.roster.core.server.CallResult;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Sets durable timers from one node, and measures how late they fire. */
final class AlarmProbe {
  private static final Duration FIRST_LEAD = Duration.ofSeconds(6);
  private static final Duration LEAD_MAX = Duration.ofSeconds(48);
  private static final Duration FAR = Duration.ofDays(30);

  private final RosterNode node;
  private int rounds;

  AlarmProbe(RosterNode node) {
    this.node = node;
  }

  /** Stores an id, with or without a timer that never becomes due. */
  double seed(String id, boolean hasTimer) {
    return set(id, hasTimer ? System.currentTimeMillis() + FAR.toMillis() : 0).join().orElseThrow();
  }

  /** Cancels the timers of a sample of the idle ids, and returns the share that had one. */
  double shareWithTimer(int ids) {
    int[] sample = LoadServer.sample(ids);
    List<Boolean> found =
        all(
            sample.length,
            i ->
                node.worker(AlarmClock.TYPE, StoreNode.IDLE_PREFIX + sample[i])
                    .<Boolean>callAsync(AlarmClock.Cancel::new, TIMEOUT));
    return (double) Collections.frequency(found, true) / sample.length;
  }

  /**
   * The lateness of timers on new ids, in milliseconds. A round counts only if every id was
   * passivated before the first timer was due. Otherwise the next one sets them further ahead.
   */
  double[] lateness(int count, Duration gap) throws Exception {
    for (var lead = FIRST_LEAD; lead.compareTo(LEAD_MAX) <= 0; lead = lead.multipliedBy(2)) {
      var late = new ConcurrentLinkedQueue<Long>();
      try (var _ =
          node.subscribe(
              AlarmClock.TOPIC, Long.class, due -> late.add(System.currentTimeMillis() - due))) {
        String prefix = "round" + ++rounds + "-";
        long first = System.currentTimeMillis() + lead.toMillis();
        var _ = all(count, i -> set(prefix + i, first + i * gap.toMillis()));
        StoreNode.awaitPassivated(node, AlarmClock.TYPE, count, i -> prefix + i);
        long rest = first - System.currentTimeMillis();
        Thread.sleep(Math.max(0, rest + count * gap.toMillis()));
        var _ = Polling.await("all timers to fire", () -> late.size() >= count);
        if (rest > 0) {
          return Doubles.toArray(late);
        }
      }
    }
    throw new IllegalStateException("expected ids that are passivated before their timers are due");
  }

  private CompletableFuture<CallResult<Long>> set(String id, long dueMillis) {
    return node.worker(AlarmClock.TYPE, id)
        .callAsync(reply -> new AlarmClock.SetAlarm(dueMillis, reply), TIMEOUT);
  }

  /** Makes all calls at once, and returns their replies. */
  static <R> List<R> all(int count, IntFunction<CompletableFuture<CallResult<R>>> call) {
    return IntStream.range(0, count).mapToObj(call).toList().stream()
        .map(pending -> pending.join().orElseThrow())
        .toList();
  }
}
