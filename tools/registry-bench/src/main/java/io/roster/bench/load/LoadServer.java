package io.roster.bench.load;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.roster.bench.Harness;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** The requests with which {@link LoadCluster} controls the callers in a node's JVM. */
public final class LoadServer extends Requests {

  public static final String NEW_PREFIX = "new";

  private static final int SAMPLE = 1_000;

  private final CounterCalls counters;
  private final int callers;

  private Tally latest = new Tally("", 0, false);
  private int tallies;

  /** The number of calls in the last {@link #callOwn}. */
  private long ownCalls;

  public LoadServer(CounterCalls counters, int callers) {
    this.counters = counters;
    this.callers = callers;
    var own = new Tally("own-", callers, false);

    on("own", time -> callOwn(own, Duration.parse(time)));
    on("own-alone", time -> callOwnAlone(own, Duration.parse(time)));
    on("new", ids -> callNew(Integer.parseInt(ids), false, callers));
    on("brief", ids -> callNew(Integer.parseInt(ids), true, callers));
    on("brief-alone", ids -> callNew(Integer.parseInt(ids), true, 1));
    on("sample", _ -> callOnce(latest, sample(latest.size())));
    on("heap", _ -> Harness.liveHeapBytes());
    on("delay", time -> DistantSockets.setDelay(Duration.parse(time)));
    on("calls", _ -> ownCalls);
    on(
        "cpu",
        _ -> ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime());
    on(
        "allocated",
        _ ->
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getTotalThreadAllocatedBytes());
  }

  /** The first line of the input. A command line would show its password to other users. */
  public static String readUrl() throws IOException {
    return Objects.requireNonNull(Requests.INPUT.readLine(), "expected the URL of the store");
  }

  /** The counters of the last request for new ids. */
  public Tally latest() {
    return latest;
  }

  /** Up to 1,000 evenly spaced indexes below {@code size}. */
  public static int[] sample(int size) {
    int count = Math.min(size, SAMPLE);
    return IntStream.range(0, count).map(i -> (int) ((long) i * size / count)).toArray();
  }

  /** Each caller calls its own counter. Returns the calls per second, which are never zero. */
  public double callOwn(Tally tally, Duration time) throws Exception {
    var calls = new LongAdder();
    long begun = System.nanoTime();
    long end = begun + time.toNanos();
    List<IntSupplier> all =
        IntStream.range(0, callers)
            .<IntSupplier>mapToObj(
                index ->
                    () -> {
                      if (System.nanoTime() - end > 0 && calls.sum() > 0) {
                        return CounterCalls.DONE;
                      }
                      calls.increment();
                      return index;
                    })
            .toList();
    counters.increment(tally, all);
    ownCalls = calls.sum();
    return ownCalls / Harness.secondsSince(begun);
  }

  /** One caller calls the ids of all callers in turn. Returns the number of calls. */
  public double callOwnAlone(Tally tally, Duration time) throws Exception {
    long end = System.nanoTime() + time.toNanos();
    var calls = new AtomicInteger();
    IntSupplier caller =
        () -> System.nanoTime() - end > 0 ? CounterCalls.DONE : calls.getAndIncrement() % callers;
    counters.increment(tally, List.of(caller));
    return calls.get();
  }

  private double callNew(int ids, boolean isBrief, int active) throws Exception {
    tallies++;
    latest = new Tally(NEW_PREFIX + tallies + "-", ids, isBrief);
    return callOnce(latest, IntStream.range(0, ids).toArray(), active);
  }

  /** Calls each of these counters once, and returns the calls per second. */
  public double callOnce(Tally tally, int[] indexes) throws Exception {
    return callOnce(tally, indexes, callers);
  }

  private double callOnce(Tally tally, int[] indexes, int active) throws Exception {
    long begun = System.nanoTime();
    counters.increment(tally, CounterCalls.sharing(active, indexes));
    return indexes.length / Harness.secondsSince(begun);
  }
}
