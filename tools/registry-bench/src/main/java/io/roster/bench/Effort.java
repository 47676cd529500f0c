package io.roster.bench;

import static io.roster.bench.Harness.secondsSince;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Callable;

/** How thoroughly to measure. */
public enum Effort {
  FULL(3, 5, 5, 3, 1),
  /** A smoke test. Its results are meaningless. */
  QUICK(0, 0, 1, 1, 1_000);

  /** The warm-up is extended while the JIT compiler uses more time than this. */
  private static final int QUIET_MILLIS_PER_SECOND = 20;

  private static final int WARM_UP_TIMES_MAX = 4;

  private final int warmUps;
  private final double warmUpSeconds;
  private final int rounds;
  private final int slowRounds;
  private final int divisor;

  Effort(int warmUps, double warmUpSeconds, int rounds, int slowRounds, int divisor) {
    this.warmUps = warmUps;
    this.warmUpSeconds = warmUpSeconds;
    this.rounds = rounds;
    this.slowRounds = slowRounds;
    this.divisor = divisor;
  }

  public interface Body {

    void run() throws Exception;
  }

  public int divisor() {
    return divisor;
  }

  /** Scales {@code full} down, to no less than {@code parties}. */
  public int count(int full, int parties) {
    return Math.max(full / divisor, parties);
  }

  public int count(int full) {
    return count(full, 1);
  }

  /** The rate of each round. Each run of {@code body} performs {@code count} operations. */
  public Rounds perSecond(int count, Body body) throws Exception {
    warmUp(body);
    return repeat(
        () -> {
          long started = System.nanoTime();
          body.run();
          return count / secondsSince(started);
        });
  }

  /** Like {@link #perSecond}, for new JVMs. A round repeats {@code body} for a second or more. */
  public Rounds perSecondFromStart(Duration warmUp, int count, Body body) throws Exception {
    return new FirstMinute()
        .measure(
            warmUp,
            rounds,
            () -> {
              long started = System.nanoTime();
              double done = 0;
              do {
                body.run();
                done += count;
              } while (secondsSince(started) < 1.0 / divisor);
              return done / secondsSince(started);
            });
  }

  public Rounds repeat(Callable<Double> round) throws Exception {
    return Rounds.repeat(rounds, round);
  }

  /** Fewer rounds, for a measurement that takes seconds or starts a JVM. */
  public Rounds repeatSlow(Callable<Double> round) throws Exception {
    return Rounds.repeat(slowRounds, round);
  }

  /** Runs {@code body} until the JIT compiler is idle or the time limit is reached. */
  public void warmUp(Body body) throws Exception {
    long begun = System.nanoTime();
    for (int i = 0; i < warmUps || secondsSince(begun) < warmUpSeconds; i++) {
      body.run();
    }
    boolean isCompiling = true;
    while (isCompiling && secondsSince(begun) < WARM_UP_TIMES_MAX * warmUpSeconds) {
      isCompiling = compilesDuringASecondOf(body);
    }
  }

  private static boolean compilesDuringASecondOf(Body body) throws Exception {
    var compiler = ManagementFactory.getCompilationMXBean();
    long before = compiler.getTotalCompilationTime();
    long begun = System.nanoTime();
    while (secondsSince(begun) < 1) {
      body.run();
    }
    return compiler.getTotalCompilationTime() - before
        > QUIET_MILLIS_PER_SECOND * secondsSince(begun);
  }
}
