package io.roster.bench;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerRef;
import io.roster.testkit.internal.UsedHeap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Starts the process systems, processes and servers of workloads. */
public final class Harness {

  /** Longer than any round takes. */
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Only every fourth full GC compacts completely. The others may count garbage as used. */
  private static final int COLLECTIONS = 5;

  private Harness() {}

  /** Crash reports are off, as they are for the peers. */
  public static ProcessSystem system() {
    return ProcessSystem.builder(new NodeId(new NodeName("bench"), 1)).reporter(_ -> {}).build();
  }

  /** Runs {@code body} in a process and waits until it is done. */
  public static void run(ProcessSystem system, ProcessBody body) throws InterruptedException {
    runAll(system, List.of(body));
  }

  /** Runs each body in a process and waits for all. Throws if one fails or times out. */
  public static void runAll(ProcessSystem system, List<ProcessBody> bodies)
      throws InterruptedException {
    runAll(system, bodies, TIMEOUT);
  }

  public static void runAll(ProcessSystem system, List<ProcessBody> bodies, Duration timeout)
      throws InterruptedException {
    var done = new CountDownLatch(bodies.size());
    var failure = new AtomicReference<@Nullable Throwable>();
    for (ProcessBody body : bodies) {
      var _ =
          system.spawn(
              self -> {
                try {
                  body.run(self);
                } catch (Throwable e) {
                  failure.compareAndSet(null, e);
                  throw e;
                } finally {
                  done.countDown();
                }
              });
    }
    if (!done.await(timeout.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "expected all processes to be done within " + timeout + ", left: " + done.getCount());
    }
    if (failure.get() != null) {
      throw new IllegalStateException("a process failed: " + failure.get(), failure.get());
    }
  }

  /** The work of one of several threads or turns. */
  public interface Step {
    void run(int index) throws Exception;
  }

  /** Runs {@code body} on so many virtual threads and waits for all. Throws if one fails. */
  public static void runThreads(int count, Step body) throws InterruptedException {
    var tasks =
        IntStream.range(0, count)
            .<Callable<Integer>>mapToObj(
                index ->
                    () -> {
                      body.run(index);
                      return index;
                    })
            .toList();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(tasks)) {
        var _ = result.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a thread failed: " + e.getCause(), e);
    }
  }

  /** Repeats {@code step} for so long, at least once, and returns its median time. */
  public static double medianMicros(Duration time, Step step) throws Exception {
    var nanos = new Histogram(3);
    long end = System.nanoTime() + time.toNanos();
    for (int turn = 0; turn == 0 || System.nanoTime() - end < 0; turn++) {
      long begun = System.nanoTime();
      step.run(turn);
      nanos.recordValue(System.nanoTime() - begun);
    }
    return nanos.getValueAtPercentile(50) / 1e3;
  }

  public static ServerRef<BenchServer.Message> server(ProcessSystem system) {
    return system.start(new BenchServer());
  }

  public static List<ServerRef<BenchServer.Message>> servers(ProcessSystem system, int count) {
    return IntStream.range(0, count).mapToObj(_ -> server(system)).toList();
  }

  public static Pid idle(ProcessSystem system) {
    return server(system).pid().orElseThrow();
  }

  public static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  public static long liveHeapBytes() {
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
    }
    return UsedHeap.afterLastGc();
  }
}
