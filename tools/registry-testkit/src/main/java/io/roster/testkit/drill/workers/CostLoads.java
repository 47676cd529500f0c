package io.roster.testkit.drill.workers;

import com.google.common.base.Preconditions;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Range;
import com.google.common.math.Quantiles;
import com.google.common.util.concurrent.RateLimiter;
import io.roster.core.server.CallResult;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.internal.DrillTask;
import io.roster.testkit.overload.LoadWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The loads that compare a speed or a cost with that of a light load. */
final class CostLoads {
  private static final int ROUNDS = 5;
  private static final int CALLS = 50;
  private static final int WORK_MILLIS = 20;
  private static final Duration DEADLINE = Duration.ofMillis(500);

  private final OverloadStage stage;
  private final OverloadVerdict verdict;

  CostLoads(OverloadStage stage) {
    this.stage = stage;
    this.verdict = stage.verdict;
  }

  /** The times and log bytes of the rounds of a task. */
  private final class Cost {
    private final List<Double> millis = new ArrayList<>();
    private final List<Long> logBytes = new ArrayList<>();

    void measure(DrillTask task) throws InterruptedException {
      long log = stage.store.logBytes();
      millis.add(millisOf(task));
      logBytes.add(stage.store.logBytes() - log);
    }

    void compare(String key, Cost base, int max) {
      verdict.ratio(key + "Time", median(millis), median(base.millis), max);
      verdict.ratio(key + "Log", median(logBytes), median(base.logBytes), max);
    }
  }

  void keys() throws InterruptedException {
    try (var _ = stage.bystander()) {
      var sent = stage.offer(100_000, 500, 1, turn -> keyedCall(turn, "keys"));
      var status = stage.keyed(0, "keys").call(LoadWorker.Read::new, OverloadStage.PATIENCE);
      verdict.account(sent, status.orElseThrow().handled(), 0);
      stage
          .keyed(0, "timers")
          .<Boolean>call(reply -> new LoadWorker.Schedule(10_000, reply), OverloadStage.PATIENCE)
          .orElseThrow();
      var _ = stage.offer(10 * CALLS, CALLS, 1, turn -> keyedCall(turn, "few-" + turn % CALLS));
    }
    var few = new Cost();
    var keys = new Cost();
    var timers = new Cost();
    for (int round = 0; round < ROUNDS; round++) {
      few.measure(() -> keyedCalls(turn -> "few-" + turn));
      keys.measure(() -> keyedCalls(_ -> "keys"));
      timers.measure(() -> keyedCalls(_ -> "timers"));
    }
    keys.compare("keys", few, 3);
    timers.compare("timers", few, 3);
  }

  private void keyedCalls(IntFunction<String> id) {
    IntStream.range(0, CALLS).forEach(turn -> keyedCall(turn, id.apply(turn)).orElseThrow());
  }

  private CallResult<Boolean> keyedCall(int turn, String id) {
    return stage
        .keyed(turn, id)
        .withKey(UUID.randomUUID().toString())
        .call(OverloadStage.SMALL, OverloadStage.PATIENCE);
  }

  void outbox() throws InterruptedException {
    var sent = new Outcomes();
    var few = new Cost();
    var many = new Cost();
    try (var _ = stage.bystander()) {
      for (int round = 0; round < 3; round++) {
        few.measure(() -> deliver(3_000, sent));
        many.measure(() -> deliver(30_000, sent));
      }
    }
    verdict.account(sent, stage.read("inbox").handled(), 0);
    many.compare("outbox", few, 15);
  }

  /** The outbox is full until the last round's confirmations have arrived. */
  private void deliver(int items, Outcomes sent) throws InterruptedException {
    long before = sent.accepted();
    boolean isAccepted =
        Poll.everyMillis(5)
            .until(
                OverloadStage.PATIENCE,
                () -> {
                  sent.add(
                      stage.<Boolean>call(
                          0, "outbox", reply -> new LoadWorker.Send("inbox", items, 8, reply)),
                      items);
                  return sent.accepted() > before;
                });
    Preconditions.checkState(isAccepted, "the outbox stays full");
    var _ = stage.awaitHandled("inbox", sent.accepted());
  }

  void calls() throws InterruptedException {
    try (var _ = stage.bystander()) {
      // Warm code and a mailbox that is never empty: a low capacity would flatter the goodput.
      var _ =
          stage.offer(2_000, CALLS, 1, turn -> stage.call(turn, "capacity", OverloadStage.SMALL));
      int calls = 150;
      double millis =
          millisOf(
              () ->
                  stage.offer(
                      calls, calls, 1, turn -> work(turn, "capacity", OverloadStage.PATIENCE)));
      for (int factor : List.of(2, 10)) {
        overcall(factor, calls * 1e3 / millis);
      }
    }
  }

  /** Calls for seven seconds. The first two do not count, because any queue is short at first. */
  private void overcall(int factor, double capacity) throws InterruptedException {
    String id = "calls-" + factor;
    var rate = RateLimiter.create(factor * capacity);
    var window = Range.closedOpen(Duration.ofSeconds(2), Duration.ofSeconds(7));
    var replies = new AtomicInteger();
    var watch = Stopwatch.createStarted();
    var sent =
        stage.offer(
            (int) (7 * factor * capacity),
            1_000,
            1,
            turn -> {
              rate.acquire();
              var result = work(turn, id, DEADLINE);
              if (result instanceof CallResult.Replied && window.contains(watch.elapsed())) {
                replies.incrementAndGet();
              }
              return result;
            });
    verdict.goodput(factor, replies.get() / (5 * capacity));
    verdict.account(sent, stage.awaitHandled(id, sent.accepted()), 0);
  }

  private CallResult<Boolean> work(int turn, String id, Duration timeout) {
    return stage
        .worker(turn, id)
        .call(reply -> new LoadWorker.Work(WORK_MILLIS, 0, reply), timeout);
  }

  void neighbour() throws InterruptedException {
    String node = stage.read("large").node();
    String small =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "small-" + i)
            .filter(id -> stage.read(id).node().equals(node))
            .findFirst()
            .orElseThrow();
    double alone = medianMillis(small);
    var sent = new Outcomes();
    var isDone = new AtomicBoolean();
    var writer =
        Thread.startVirtualThread(
            () -> {
              while (!isDone.get()) {
                sent.add(
                    stage.<Boolean>call(
                        0, "large", reply -> new LoadWorker.Work(0, 4_000_000, reply)),
                    1);
              }
            });
    try (var _ = stage.bystander()) {
      verdict.ratio("neighbourTime", medianMillis(small), alone, 5);
    } finally {
      isDone.set(true);
      writer.join();
    }
    verdict.account(sent, stage.read("large").handled(), 0);
  }

  /** Without the pauses, most calls would fall between two large writes. */
  private double medianMillis(String id) throws InterruptedException {
    var millis = new ArrayList<Double>();
    while (millis.size() < 2 * CALLS) {
      millis.add(millisOf(() -> stage.call(0, id, OverloadStage.SMALL).orElseThrow()));
      Thread.sleep(Duration.ofMillis(20));
    }
    return median(millis);
  }

  private static double millisOf(DrillTask task) throws InterruptedException {
    long start = System.nanoTime();
    task.run();
    return (System.nanoTime() - start) / 1e6;
  }

  private static double median(List<? extends Number> values) {
    return Quantiles.median().compute(values);
  }
}
