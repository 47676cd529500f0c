package io.roster.bench.store;

import static io.roster.bench.Harness.TIMEOUT;

import io.roster.bench.BenchServer;
import io.roster.bench.Harness;
import io.roster.bench.StoredCounter;
import io.roster.bench.StoredCounter.Increment;
import io.roster.bench.StoredCounter.Total;
import io.roster.bench.load.CounterCalls;
import io.roster.bench.load.LoadServer;
import io.roster.bench.load.Polling;
import io.roster.bench.load.Tally;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.StartOptions;
import io.roster.core.server.CallException;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.claim.Claim;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A JVM with a node that has default options. It uses only the public API. */
final class StoreNode implements CounterCalls {

  static final WorkerType<Total, Increment, String> COUNTER = type("counter");
  static final String IDLE_PREFIX = "idle-";

  private static final WorkerType<Total, Increment, String> BRIEF =
      type("brief").withIdleTimeout(Duration.ofSeconds(1));

  private static final String ECHO = "bench-echo";
  private static final String REMOTE = RunningCluster.TITLE + "-2";
  private static final int REMOTE_IDS = 100;
  private static final int PROBES = 100;
  private static final Duration PROBE_PAUSE = Duration.ofMillis(50);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
  private static final Duration LOAD_MAX = Duration.ofMinutes(9);

  private final RosterNode node;
  private final int callers;
  private final LoadServer server;
  private final Tally far = new Tally("far-", 10 * REMOTE_IDS, false);

  /** The ids that run during a join or a kill. */
  private Tally running = far;

  /** Those of them that run on the node that will be killed. */
  private int[] doomed = {};

  private volatile boolean isProbing;
  private CompletableFuture<Double> longestProbe = CompletableFuture.completedFuture(0.0);

  private StoreNode(RosterNode node, int callers) {
    this.node = node;
    this.callers = callers;
    this.server = new LoadServer(this, callers);
  }

  private static WorkerType<Total, Increment, String> type(String alias) {
    return WorkerType.perId(alias, StoredCounter.class, _ -> new StoredCounter());
  }

  /** Takes the arguments of a node of a load cluster. A database provides the seeds. */
  public static void main(String[] arguments) throws Exception {
    new StoreNode(start(arguments, List.of()), Integer.parseInt(arguments[2])).serve();
  }

  /** Starts a node with the counters and further types, and waits until it is ready. */
  static RosterNode start(String[] arguments, List<WorkerType<?, ?, ?>> types) throws Exception {
    var options = NodeOptions.loopback(arguments[0]).withCluster(arguments[1]).withStore("memory");
    String url = LoadServer.readUrl();
    if (!url.isEmpty()) {
      options = options.withStore(url);
    } else if (arguments.length > 3) {
      options = options.withSeeds(List.of(HostPort.parse(arguments[3])));
    }
    var node =
        RosterNode.builder(options)
            .module(COUNTER)
            .module(BRIEF)
            .module(context -> types.forEach(context::worker))
            .module(
                context ->
                    context
                        .message("bench.get", BenchServer.Get.class)
                        .message("bench.increment", Increment.class))
            .withoutShutdownHook()
            .start();
    var _ = node.system().start(new BenchServer(), StartOptions.named(ECHO));
    if (!node.awaitReady(TIMEOUT)) {
      System.err.println("not ready: " + node.view().readiness().failing());
      System.exit(1);
    }
    return node;
  }

  private void serve() throws Exception {
    server.on("members", count -> awaitRing(node, far, Integer.parseInt(count)));
    server.on("plain", time -> plainCall(Duration.parse(time)));
    server.on("stored", time -> storedCall(Duration.parse(time)));
    server.act("passivated", _ -> awaitPassivated(server.latest()));
    server.on("running", _ -> node.fleet().stats().running());
    server.on("drop", _ -> drop(server.latest()));
    server.on("copies", _ -> Polling.await("all copies", node::hasAllCopies));
    server.act("keep", _ -> running = server.latest());
    server.on("touch", _ -> server.callOnce(running, where(_ -> true)));
    server.on("placed", _ -> awaitPlaced(where(_ -> true)));
    server.on("published", ids -> awaitPublished(Integer.parseInt(ids)));
    server.on("share", name -> awaitShare(new NodeName(name)));
    server.on(
        "runs",
        ids ->
            Polling.await(
                "its share", () -> node.fleet().stats().running() >= Integer.parseInt(ids)));
    server.on("doom", name -> doom(new NodeName(name)));
    server.act("recover-sample", _ -> recover(sampleOf(doomed)));
    server.act("recover-all", _ -> recover(doomed));
    server.act("probe", _ -> startProbes());
    server.on("longest", _ -> stopProbes());
    server.on("seed", _ -> callIdleId(0));
    server.act("idle", ids -> callIdle(Integer.parseInt(ids)));
    server.act("leave", _ -> node.close());
    server.serve("127.0.0.1:" + node.gossipAddress().getPort());
  }

  @Override
  public void increment(Tally tally, List<IntSupplier> all) throws InterruptedException {
    run(node, all, index -> tally.replied(index, call(tally, index).orElseThrow()));
  }

  static void run(RosterNode node, List<IntSupplier> all, Harness.Step call)
      throws InterruptedException {
    List<ProcessBody> bodies =
        all.stream()
            .<ProcessBody>map(
                caller ->
                    _ -> {
                      for (int i = caller.getAsInt(); i != DONE; i = caller.getAsInt()) {
                        call.run(i);
                      }
                    })
            .toList();
    Harness.runAll(node.system(), bodies, LOAD_MAX);
  }

  private CallResult<Long> call(Tally tally, int index) {
    CallResult<Long> result =
        node.worker(tally.isBrief() ? BRIEF : COUNTER, tally.id(index))
            .call(Increment::new, TIMEOUT);
    if (result instanceof CallResult.Failed<Long>(var failure) && !failure.certainlyNotRun()) {
      tally.mayHaveRun(index);
    }
    return result;
  }

  /** Waits until the node is ready, and its ring spreads the counters over {@code count} nodes. */
  static double awaitRing(RosterNode node, Tally counters, int count) throws Exception {
    return Polling.await(
        "a ready cluster of " + count + " nodes",
        () ->
            node.view().readiness().failing().isEmpty()
                && IntStream.range(0, counters.size())
                        .mapToObj(i -> node.fleet().placeOf(name(counters, i)))
                        .flatMap(Optional::stream)
                        .distinct()
                        .count()
                    == count);
  }

  private double plainCall(Duration time) throws InterruptedException {
    var echo =
        ServerRef.<BenchServer.Message>of(
            node.system(), new Named(new ProcessName(ECHO), new NodeName(REMOTE)));
    return medianMicros(time, _ -> echo.call(BenchServer.Get::new, TIMEOUT).orElseThrow());
  }

  private double storedCall(Duration time) throws InterruptedException {
    var remote = Optional.of(new NodeName(REMOTE));
    int[] ids =
        IntStream.range(0, far.size())
            .filter(i -> node.fleet().placeOf(name(far, i)).equals(remote))
            .limit(REMOTE_IDS)
            .toArray();
    return medianMicros(
        time,
        turn -> {
          int index = ids[turn % ids.length];
          far.replied(index, call(far, index).orElseThrow());
        });
  }

  private double medianMicros(Duration time, Harness.Step call) throws InterruptedException {
    var median = new CompletableFuture<Double>();
    Harness.run(node.system(), _ -> median.complete(Harness.medianMicros(time, call)));
    return median.join();
  }

  private void awaitPassivated(Tally tally) throws Exception {
    awaitPassivated(node, BRIEF, tally.isBrief() ? tally.size() : 0, tally::id);
  }

  static void awaitPassivated(
      RosterNode node, WorkerType<?, ?, String> type, int count, IntFunction<String> id)
      throws Exception {
    // A name may be published after the first reply.
    Thread.sleep(type.idleTimeout().orElseThrow());
    var _ =
        Polling.awaitEach(
            "all ids to be passivated",
            count,
            i -> node.names().whereis(type.nameOf(id.apply(i))).isEmpty());
  }

  /** Deletes the ids, because a program cannot passivate one. */
  private double drop(Tally tally) throws Exception {
    int[] ids = IntStream.range(0, tally.size()).toArray();
    IntPredicate runs = i -> node.names().whereis(name(tally, i)).isPresent();
    // Without its name, a stop would first look for the id in the store.
    var _ = Polling.awaitEach("the names of all ids", ids.length, runs);
    run(node, CounterCalls.sharing(callers, ids), i -> node.fleet().stop(name(tally, i)));
    return Polling.awaitEach("all ids to end", ids.length, runs.negate());
  }

  private double awaitPublished(int ids) throws Exception {
    Predicate<Claim> isNew =
        claim -> claim.name().value().startsWith(COUNTER.alias() + "/" + LoadServer.NEW_PREFIX);
    return Polling.await(
        "the names of all running ids",
        () -> node.names().claims().stream().filter(isNew).count() >= ids);
  }

  private double awaitPlaced(int[] ids) throws Exception {
    IntPredicate isPlaced = i -> nodeOf(i).isPresent() && nodeOf(i).equals(placeOf(i));
    return Polling.awaitEach(
        "all ids to run on the node that the ring selects", ids.length, i -> isPlaced.test(ids[i]));
  }

  /** Waits until a new node runs the ids that the ring gives to it, and returns their number. */
  private double awaitShare(NodeName joined) throws Exception {
    IntPredicate isItsOwn = i -> placeOf(i).equals(Optional.of(joined));
    int[] sample = LoadServer.sample(running.size());
    var _ = Polling.await(joined + " on the ring", () -> Arrays.stream(sample).anyMatch(isItsOwn));
    int[] share = where(isItsOwn);
    var _ = awaitPlaced(share);
    return share.length;
  }

  private double doom(NodeName victim) {
    doomed = where(i -> nodeOf(i).equals(Optional.of(victim)));
    if (doomed.length == 0) {
      throw new IllegalStateException("expected running ids on " + victim + ", got: none");
    }
    return doomed.length;
  }

  /** Calls each id until it answers. */
  private void recover(int[] ids) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    run(
        node,
        CounterCalls.sharing(callers, ids),
        index -> {
          var result = call(running, index);
          while (result instanceof CallResult.Failed<Long>(CallFailure failure)) {
            if (System.nanoTime() - end > 0) {
              throw new CallException(failure);
            }
            Thread.sleep(RETRY_PAUSE);
            result = call(running, index);
          }
          running.replied(index, result.orElseThrow());
        });
  }

  /** Starts a light load on the running ids that are not doomed. None of its calls may fail. */
  private void startProbes() {
    int[] ids = where(i -> Arrays.binarySearch(doomed, i) < 0);
    int probes = Math.min(PROBES, ids.length);
    List<IntSupplier> all =
        IntStream.range(0, probes).mapToObj(probe -> probe(ids, probe, probes)).toList();
    var longest = new LongAccumulator(Math::max, 0);
    var result = new CompletableFuture<Double>();
    longestProbe = result;
    isProbing = true;
    Thread.startVirtualThread(
        () -> {
          try {
            run(
                node,
                all,
                index -> {
                  long begun = System.nanoTime();
                  running.replied(index, call(running, index).orElseThrow());
                  longest.accumulate(System.nanoTime() - begun);
                  Thread.sleep(PROBE_PAUSE);
                });
            result.complete(longest.get() / 1e9);
          } catch (InterruptedException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
  }

  /** A caller that cycles through every {@code step}th id. */
  private IntSupplier probe(int[] ids, int first, int step) {
    var turn = new AtomicInteger();
    int turns = ids.length / step;
    return () -> isProbing ? ids[first + step * (turn.getAndIncrement() % turns)] : DONE;
  }

  private double stopProbes() {
    isProbing = false;
    return longestProbe.join();
  }

  /** Calls a sample of the ids that were stored with the count one. */
  private void callIdle(int ids) throws InterruptedException {
    run(
        node,
        CounterCalls.sharing(callers, LoadServer.sample(ids)),
        index -> {
          long count = callIdleId(index);
          if (count != 2) {
            throw new IllegalStateException(
                "counter %s%d: expected 2, got: %d".formatted(IDLE_PREFIX, index, count));
          }
        });
  }

  private long callIdleId(int index) {
    return node.worker(COUNTER, IDLE_PREFIX + index)
        .<Long>call(Increment::new, TIMEOUT)
        .orElseThrow();
  }

  private static int[] sampleOf(int[] ids) {
    return Arrays.stream(LoadServer.sample(ids.length)).map(i -> ids[i]).toArray();
  }

  private int[] where(IntPredicate wanted) {
    return IntStream.range(0, running.size()).filter(wanted).toArray();
  }

  private Optional<NodeName> nodeOf(int index) {
    return node.names().whereis(name(running, index)).map(Pid::nodeName);
  }

  private Optional<NodeName> placeOf(int index) {
    return node.fleet().placeOf(name(running, index));
  }

  private static ProcessName name(Tally tally, int index) {
    return COUNTER.nameOf(tally.id(index));
  }
}
