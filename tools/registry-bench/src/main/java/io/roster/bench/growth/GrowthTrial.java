package io.roster.bench.growth;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.roster.bench.BenchServer;
import io.roster.bench.Harness;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessBody;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.testkit.drill.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a row at one size: its inputs, what it has started, and what it has used. */
final class GrowthTrial {
  /** The time limit of a row ends a wait long before this. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final int CALLERS = 32;
  private static final int BATCH = 250;
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCXYZ0123456789-_.";
  private static final AtomicInteger SERIALS = new AtomicInteger();

  final GrowthCluster cluster;
  final RosterNode a;
  final RosterNode b;
  final RosterClient client;
  final int size;

  /** No other trial has names with this prefix. */
  final String prefix;

  /** As many distinct names as the size, of varied length and depth, in no order. */
  final List<String> names;

  private final Random random;
  private final @Nullable GrowthTrial given;
  private final Deque<AutoCloseable> started = new ConcurrentLinkedDeque<>();
  private final Queue<Pid> processes = new ConcurrentLinkedQueue<>();
  private @Nullable Spent timed;

  interface Step {
    void run() throws Exception;
  }

  interface Each<T> {
    void run(T item) throws Exception;
  }

  GrowthTrial(GrowthCluster cluster, int size, Random random, @Nullable GrowthTrial given) {
    this.cluster = cluster;
    this.size = size;
    this.random = random;
    this.given = given;
    a = cluster.nodes.get(0);
    b = cluster.nodes.get(1);
    client = cluster.client;
    prefix = "t" + SERIALS.incrementAndGet() + "/";
    var folders =
        Stream.generate(() -> (text(12) + "/").repeat(random.nextInt(4))).limit(30).toList();
    names =
        shuffled(
            IntStream.range(0, size)
                .mapToObj(
                    i -> prefix + folders.get(skewed(folders.size())) + text(40) + ":" + i + ":")
                .toList());
  }

  /** The trial that has prepared the section. */
  GrowthTrial given() {
    return requireNonNull(given);
  }

  /** From 1 to {@code lengthMax} letters, mostly few. */
  String text(int lengthMax) {
    char[] text = new char[1 + skewed(lengthMax)];
    for (int i = 0; i < text.length; i++) {
      text[i] = LETTERS.charAt(random.nextInt(LETTERS.length()));
    }
    return new String(text);
  }

  private int skewed(int bound) {
    return random.nextInt(1 + random.nextInt(bound));
  }

  Map<String, String> metadata() {
    return Map.of("address", "host-" + random.nextInt(1_000) + ":80", "x" + text(8), text(80));
  }

  <T> List<T> shuffled(Collection<T> items) {
    var copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** The first of the names, one for each {@code divisor} of them. */
  List<String> oneIn(int divisor) {
    return names.subList(0, Math.ceilDiv(size, divisor));
  }

  /** Measures only {@code step}. A row that never calls this is measured as a whole. */
  void time(Step step) throws Exception {
    timed = Spent.of(step).plus(requireNonNullElse(timed, Spent.NONE));
  }

  Spent measure(GrowthTable.Work work) throws Exception {
    Spent whole = Spent.of(() -> work.run(this));
    return requireNonNullElse(timed, whole);
  }

  /** Closes {@code resource} at the end of the trial. */
  <T extends AutoCloseable> T keep(T resource) {
    started.push(resource);
    return resource;
  }

  /** Kills a process of node a at the end of the trial. */
  Pid own(Pid pid) {
    processes.add(pid);
    return pid;
  }

  /** Starts a {@link BenchServer} on node a. */
  Pid idle() {
    return own(Harness.idle(a.system()));
  }

  List<Pid> idle(int count) {
    return Stream.generate(this::idle).limit(count).toList();
  }

  /** Gives each name to a new process of node a, and waits until all nodes know. */
  List<Pid> register(List<String> wanted) throws Exception {
    List<Pid> owners = idle(wanted.size());
    var entries = Streams.zip(wanted.stream(), owners.stream(), Map::entry).toList();
    inBatches(
        entries,
        it -> a.names().registerAsync(new ProcessName(it.getKey()), it.getValue(), metadata()),
        result -> expectA(Registration.Registered.class, result));
    for (RosterNode node : cluster.nodes) {
      awaitEach(wanted, name -> node.names().whereis(name).isPresent());
    }
    return owners;
  }

  void kill(Collection<Pid> pids) throws Exception {
    shuffled(pids).forEach(pid -> a.system().exit(pid, ExitReason.killed()));
    awaitEach(List.copyOf(pids), pid -> !a.system().isAlive(pid));
  }

  /** Waits until no node knows a name of this trial. */
  void awaitNoNames() throws Exception {
    for (RosterNode node : cluster.nodes) {
      awaitEach(names, name -> node.names().whereis(name).isEmpty());
    }
  }

  /** Runs {@code body} in a process of node a, and waits until it is done. */
  void inProcess(ProcessBody body) throws InterruptedException {
    Harness.runAll(a.system(), List.of(body), PATIENCE);
  }

  /** Runs {@code step} for each item, from a fixed number of threads. */
  static <T> void each(List<T> items, Each<T> step) throws InterruptedException {
    var next = new AtomicInteger();
    Harness.runThreads(
        CALLERS,
        _ -> {
          for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
            step.run(items.get(i));
          }
        });
  }

  /** Keeps few requests pending, so that none times out on a slow machine. */
  static <T, R> void inBatches(
      List<T> items, Function<T, CompletableFuture<R>> request, Consumer<R> check) {
    for (List<T> batch : Lists.partition(items, BATCH)) {
      batch.stream().map(request).toList().forEach(result -> check.accept(result.join()));
    }
  }

  static void await(Poll.Check<Exception> condition) throws Exception {
    expect(true, Poll.everyMillis(2).until(PATIENCE, condition));
  }

  /** Tests no item again that has passed, so that waiting adds little to the measurement. */
  static <T> void awaitEach(List<T> items, Predicate<T> passes) throws Exception {
    for (T item : items) {
      if (!passes.test(item)) {
        await(() -> passes.test(item));
      }
    }
  }

  static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new IllegalStateException("expected %.200s, got: %.200s".formatted(expected, actual));
    }
  }

  static <T> T expectA(Class<T> type, Object actual) {
    if (!type.isInstance(actual)) {
      throw new IllegalStateException(
          "expected %s, got: %.200s".formatted(type.getSimpleName(), actual));
    }
    return type.cast(actual);
  }

  void close() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
    kill(processes);
    awaitNoNames();
  }
}
