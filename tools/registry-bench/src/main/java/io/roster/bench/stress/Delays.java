package io.roster.bench.stress;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.BenchServer;
import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.core.server.ServerRef;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/** Measures the extra latency that a background load causes. */
final class Delays {

  private static final int SAMPLES = 500;
  private static final int SAMPLES_MIN = 20;
  private static final long PAUSE_NANOS = 1_000_000;
  private static final double PERCENTILE = 99;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final int DIGITS = 3;

  private Delays() {}

  interface Sample {
    long nanos() throws Exception;
  }

  /** A background load that runs until it is closed. */
  interface BackgroundLoad extends AutoCloseable {

    boolean isRunning();

    @Override
    void close();
  }

  /** The p99 under load minus the p99 without load, in milliseconds. */
  static double p99(Sample sample, Callable<BackgroundLoad> load, Effort effort) throws Exception {
    int samples = effort.count(SAMPLES, SAMPLES_MIN);
    long baseline = baseline(sample, samples).getValueAtPercentile(PERCENTILE);
    try (var running = load.call()) {
      long loaded = times(sample, samples).getValueAtPercentile(PERCENTILE);
      checkState(running.isRunning(), "the load ended before the measurement");
      return Math.max(0, loaded - baseline) / NANOS_PER_MILLI;
    }
  }

  /** The maximum under load, in milliseconds. */
  static double worst(Sample sample, Callable<BackgroundLoad> load, Effort effort)
      throws Exception {
    int samples = effort.count(SAMPLES, SAMPLES_MIN);
    var _ = baseline(sample, samples);
    try (var _ = load.call()) {
      return times(sample, samples).getMaxValue() / NANOS_PER_MILLI;
    }
  }

  static long callNanos(ServerRef<BenchServer.Message> server) {
    long started = System.nanoTime();
    var _ = server.call(BenchServer.Get::new, Harness.TIMEOUT).orElseThrow();
    return System.nanoTime() - started;
  }

  private static Histogram baseline(Sample sample, int samples) throws Exception {
    var _ = times(sample, samples); // warms up
    return times(sample, samples);
  }

  private static Histogram times(Sample sample, int samples) throws Exception {
    var times = new Histogram(DIGITS);
    for (int i = 0; i < samples; i++) {
      times.recordValue(Math.max(0, sample.nanos()));
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return times;
  }
}
