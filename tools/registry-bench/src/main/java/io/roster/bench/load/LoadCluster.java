package io.roster.bench.load;

import io.roster.bench.FirstMinute;
import io.roster.bench.JvmKind;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JVMs of a cluster of Roster or of a peer, and the measurements that both get. The callers run
 * in the first node.
 */
public final class LoadCluster implements AutoCloseable {

  public static final int NODES = 3;

  /** A warm-up pauses while the nodes use more than this many cores without callers. */
  private static final double BUSY_CORES = 0.8;

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The share of a step that the JIT compilers of all nodes may use together when it is steady. */
  private static final double COMPILING_MAX = 0.05;

  private static final int STEADY_STEPS = 4;

  /** The ids of a warm-up stay in the memory store, so their number needs a limit. */
  private static final int NEW_ID_STEPS_IN_MEMORY = 10;

  private static final Duration REPORT_EVERY = Duration.ofSeconds(10);

  private final Rig rig;
  private final String title;
  private final Class<?> main;
  private final BenchStore.Space space;
  private final JvmCluster jvms;
  private final JvmKind kind;
  private final List<LoadNode> nodes = new ArrayList<>();
  private @Nullable Rounds firstMinute;
  private boolean isWarm;
  private boolean isWarmForNewIds;

  /**
   * Creates a cluster without nodes, in a new space of the store.
   *
   * @param title begins the names of its nodes
   * @param main gets the node's name, the cluster's name, the number of callers, and the address of
   *     the first node unless it is the first
   */
  public LoadCluster(Rig rig, String title, Class<?> main) throws SQLException {
    this(rig, title, main, JvmKind.NODE);
  }

  public LoadCluster(Rig rig, String title, Class<?> main, JvmKind kind) throws SQLException {
    this.kind = kind;
    this.rig = rig;
    this.title = title;
    this.main = main;
    this.jvms = JvmCluster.open(rig.logs(), LoadNode::isReadyLine);
    this.space = rig.store().newSpace();
  }

  public BenchStore.Space space() {
    return space;
  }

  /** Starts nodes until there are three, and waits until each knows the others. */
  public void start() throws InterruptedException {

    while (nodes.size() < NODES) {
      rig.progress().accept("starting " + add().name());
    }
    for (LoadNode node : nodes) {
      var _ = node.awaitReady();
    }
    var _ = askAll("members " + NODES);
  }

  /** Starts another node. It waits only for the first node. */
  public LoadNode add() throws InterruptedException {
    String name = title + "-" + (jvms.nodes().size() + 1);
    var arguments =
        new ArrayList<>(List.of(name, space.cluster(), String.valueOf(rig.plan().callers())));
    if (!nodes.isEmpty()) {
      arguments.add(first().awaitReady());
    }
    var launch =
        JvmLaunch.of(name, main.getName(), arguments)
            .withJvmOptions(kind.withHeap(1_024))
            .withJvmOptions(JvmLaunch.classCache())
            .withJvmOptions(rig.jvmOptions().stream().map(o -> o.replace("{node}", name)).toList());
    var node = LoadNode.start(jvms, launch);
    node.send(rig.store().isPostgres() ? DistantSockets.addTo(space.url()) : space.url());
    nodes.add(node);
    return node;
  }

  public LoadNode first() {
    return nodes.getFirst();
  }

  public LoadNode last() {
    return nodes.getLast();
  }

  /** Sends SIGKILL and waits for the exit. */
  public void kill(LoadNode node) throws InterruptedException {
    nodes.remove(node);
    node.kill();
  }

  /** Lets the JVM exit normally, so that it writes its flight recording. */
  public void exit(LoadNode node) {
    nodes.remove(node);
    LoadNode.exitAll(List.of(node));
  }

  /** The answers of all nodes, which work concurrently. */
  public double[] askAll(String request) throws InterruptedException {
    return LoadNode.askAll(nodes, _ -> request).stream().mapToDouble(reply -> reply[0]).toArray();
  }

  public double sum(String request) throws InterruptedException {
    return Arrays.stream(askAll(request)).sum();
  }

  /** The calls per second in a round of callers that each have their own id. */
  public double ownIdsRate() throws InterruptedException {
    return first().ask("own " + rig.plan().round().dividedBy(2));
  }

  /** The first calls per second to ids that keep running. They end after the round. */
  public double newIdsRate() throws InterruptedException {
    var _ = askAll("heap"); // collects the ids of the round before
    double rate = first().ask("new " + rig.plan().ids());
    dropNewIds();
    return rate;
  }

  /** Checks a sample of the latest ids, and ends them all. */
  public void dropNewIds() throws InterruptedException {
    var _ = first().ask("sample");
    var _ = askAll("drop");
  }

  /** The first calls per second to ids that are passivated. A sample must load its state again. */
  public double passivatedRate() throws InterruptedException {
    double rate = first().ask("brief " + rig.plan().ids());
    var _ = first().ask("passivated");
    var _ = first().ask("sample");
    return rate;
  }

  /** Warms up the start of ids once, with ids that are passivated. */
  public void warmUpNewIds() throws InterruptedException {
    if (isWarmForNewIds) {
      return;
    }
    isWarmForNewIds = true;
    warmUp();
    var _ =
        warmUp(
            "new ids/s",
            List.of(
                "brief-alone " + Math.ceilDiv(rig.plan().ids(), 500),
                "brief " + Math.ceilDiv(rig.plan().ids(), 10)),
            rig.plan().warmUp().dividedBy(3),
            rig.store().isMemory() ? NEW_ID_STEPS_IN_MEMORY : Integer.MAX_VALUE);
    var _ = first().ask("passivated");
  }

  /** Warms up once, with callers that each have their own id. */
  public void warmUp() throws InterruptedException {
    if (!isWarm) {
      Duration round = rig.plan().round();
      firstMinute =
          warmUp(
              "calls/s",
              List.of("own-alone " + round.dividedBy(10), "own " + round.dividedBy(3)),
              rig.plan().warmUp(),
              Integer.MAX_VALUE);
      isWarm = true;
    }
  }

  /** The rates of {@link #warmUp()} in its first minute. */
  public @Nullable Rounds firstMinute() {
    return firstMinute;
  }

  /** Repeats requests in turn until the JIT compilers are idle or the time is over. */
  public void warmUp(String unit, List<String> requests, Duration limit)
      throws InterruptedException {
    var _ = warmUp(unit, requests, limit, Integer.MAX_VALUE);
  }

  /**
   * Each step sends these requests, and reports the answer to the last. Returns those of the first
   * minute.
   */
  private @Nullable Rounds warmUp(String unit, List<String> requests, Duration limit, int stepsMax)
      throws InterruptedException {
    long begun = System.nanoTime();
    var early = new FirstMinute();
    var reported = Duration.ZERO;
    double compiled = sum("compiling");
    int steady = 0;
    boolean isOver = false;
    for (int step = 1; !isOver; step++) {
      long stepBegun = System.nanoTime();
      double figure = 0;
      for (String request : requests) {
        figure = first().ask(request);
      }
      early.add(unit, figure);
      awaitCompilers(limit.minus(since(begun)));
      double before = compiled;
      compiled = sum("compiling");
      steady = compiled - before <= COMPILING_MAX * since(stepBegun).toMillis() ? steady + 1 : 0;
      var time = since(begun);
      isOver = steady == STEADY_STEPS || time.compareTo(limit) >= 0 || step == stepsMax;
      if (isOver || time.minus(reported).compareTo(REPORT_EVERY) >= 0) {
        reported = time;
        String end = steady == STEADY_STEPS ? ", steady" : isOver ? ", still compiling" : "";
        rig.progress()
            .accept(
                "%s: warm-up, %s %s after %d s%s"
                    .formatted(title, ResultLines.text(figure), unit, time.toSeconds(), end));
      }
    }
    return early.of(unit);
  }

  /** Many callers leave the JIT compilers no processor, so they get a pause to catch up. */
  private void awaitCompilers(Duration limit) throws InterruptedException {
    long begun = System.nanoTime();
    boolean isBusy = true;
    while (isBusy && since(begun).compareTo(limit) < 0) {
      double before = sum("cpu");
      Thread.sleep(PAUSE);
      isBusy = sum("cpu") - before > BUSY_CORES * PAUSE.toNanos();
    }
  }

  public static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  /** Ends all JVMs at once, and drops the space. The nodes do not leave the cluster. */
  @Override
  public void close() throws SQLException {
    try (space;
        jvms) {
      LoadNode.exitAll(nodes);
    }
    nodes.clear();
  }
}
