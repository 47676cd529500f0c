package io.roster.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.bench.Harness;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * The part of a node's JVM that {@link LoadCluster} controls. It reads one request per line from
 * standard input, and answers each with a number or a failure.
 */
public final class LoadServer {

  static final String READY = "ready ";
  static final String ANSWER = "answer ";
  static final String FAILURE = "failure ";
  static final String EXIT = "exit";

  private static final int SAMPLE = 1_000;
  private static final BufferedReader INPUT =
      new BufferedReader(new InputStreamReader(System.in, UTF_8));

  private final Map<String, Request> requests = new HashMap<>();
  private final CounterCalls counters;
  private final int callers;
  private final Tally own;
  private Tally latest;
  private int tallies;

  /** Handles a request. Its argument is empty if it has none. */
  public interface Request {

    double answer(String argument) throws Exception;
  }

  public LoadServer(CounterCalls counters, int callers) {
    this.counters = counters;
    this.callers = callers;
    this.own = new Tally("own-", callers, false);
    this.latest = own;
    on("own", time -> callOwn(own, Duration.parse(time)));
    on("own-alone", time -> callOwnAlone(own, Duration.parse(time)));
    on("new", ids -> callNew(Integer.parseInt(ids), false, callers));
    on("brief", ids -> callNew(Integer.parseInt(ids), true, callers));
    on("brief-alone", ids -> callNew(Integer.parseInt(ids), true, 1));
    on("sample", _ -> callOnce(latest, sample(latest.size())));
    on("heap", _ -> Harness.liveHeapBytes());
    on("compiling", _ -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
  }

  /** The first line of the input. A command line would show its password to other users. */
  public static String readUrl() throws IOException {
    return Objects.requireNonNull(INPUT.readLine(), "expected the URL of the store");
  }

  public void on(String word, Request request) {
    requests.put(word, request);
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

  /** Prints the address that other nodes can join, serves requests, and exits the JVM. */
  public void serve(String address) throws IOException {
    System.out.println(READY + address);
    for (var line = INPUT.readLine(); line != null && !line.equals(EXIT); line = INPUT.readLine()) {
      String[] words = (line + " ").split(" ", 2);
      try {
        var request = Objects.requireNonNull(requests.get(words[0]), line);
        System.out.println(ANSWER + request.answer(words[1].strip()));
      } catch (Exception e) {
        e.printStackTrace(System.err);
        System.out.println(FAILURE + e.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  /** Each caller calls its own counter. Returns the calls per second. */
  public double callOwn(Tally tally, Duration time) throws Exception {
    var calls = new LongAdder();
    long begun = System.nanoTime();
    long end = begun + time.toNanos();
    List<IntSupplier> all =
        IntStream.range(0, callers)
            .<IntSupplier>mapToObj(
                index ->
                    () -> {
                      if (System.nanoTime() - end > 0) {
                        return CounterCalls.DONE;
                      }
                      calls.increment();
                      return index;
                    })
            .toList();
    counters.increment(tally, all);
    return calls.sum() / LoadCluster.secondsSince(begun);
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
    latest = new Tally("new" + tallies + "-", ids, isBrief);
    return callOnce(latest, IntStream.range(0, ids).toArray(), active);
  }

  /** Calls each of these counters once, and returns the calls per second. */
  public double callOnce(Tally tally, int[] indexes) throws Exception {
    return callOnce(tally, indexes, callers);
  }

  private double callOnce(Tally tally, int[] indexes, int active) throws Exception {
    long begun = System.nanoTime();
    counters.increment(tally, CounterCalls.sharing(active, indexes));
    return indexes.length / LoadCluster.secondsSince(begun);
  }
}
