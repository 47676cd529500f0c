package io.roster.bench.store;

import com.google.common.collect.Lists;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Peer;
import io.roster.bench.Suite;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.DistantStore;
import io.roster.bench.load.Rig;
import io.roster.bench.pekko.DurablePeer;
import io.roster.bench.store.CallRounds.Round;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The rows of the benchmark on a database, with their peers and goals. */
final class StoreWorkloads implements AutoCloseable {

  /** Which peers run. */
  enum Peers {
    ALL,
    /** All but Pekko. */
    BARE,
    NONE
  }

  private static final String FIGURE = "figure";
  private static final Threshold NO_GOAL = new Threshold.None();

  /** Two starts of the same cluster differ by up to this factor. */
  private static final double START_TOLERANCE = 1.2;

  private final Rig rig;
  private final Peers peers;
  private final RunningCluster running;
  private final IdleIds idle;
  private final BareWrites bare;
  private final OnceCluster once;
  private final PendingTimers pending;
  private final DurablePeer pekko;

  /** Those of Roster, and then those of Pekko if it runs. */
  private final Once<List<CallRounds>> rounds;

  private final Once<List<CallRounds>> distantRounds = new Once<>(this::measureDistant);

  StoreWorkloads(Rig rig, Peers peers) {
    this.rig = rig;
    this.peers = peers;
    this.running = new RunningCluster(rig);
    this.idle = new IdleIds(rig);
    this.bare = new BareWrites(rig);
    this.once = new OnceCluster(rig);
    this.pending = new PendingTimers(rig);
    this.pekko = DurablePeer.batching(rig);
    this.rounds = new Once<>(() -> alternate(rig, running, pekko));
  }

  /** The titles show these numbers of ids. A quick run uses fewer. */
  Suite suite(int ids, int idleIds) throws SQLException {
    var groups =
        Lists.newArrayList(
            runningGroup(text(ids)),
            idleGroup(text(idleIds)),
            onceGroup(),
            dueGroup(),
            pendingGroup(text(idleIds)));
    if (isPostgres()) {
      groups.add(distantGroup());
    }
    return new Suite("workers", groups);
  }

  private Group runningGroup(String ids) throws SQLException {
    var batching = new PeerAlone(pekko, peers == Peers.ALL, running);
    var jdbc = new PeerAlone(DurablePeer.jdbc(rig), peers == Peers.ALL, running);
    var statement =
        bare("plain call + store's statement", true, () -> plain() + bare.storeStatement());
    var update =
        bare("plain call + simple UPDATE", isPostgres(), () -> plain() + bare.singleUpdate());
    var batches = bare("PostgreSQL, batched", isPostgres(), bare::batchedUpdates);
    var unpassivated =
        new Figure("Roster, not passivated", () -> running.firstCalls.get().perSecond());
    var calls =
        List.of(
            Workload.of("one caller: plain call, p50", Unit.MICROSECONDS, _ -> plain()),
            Workload.of(
                    "one caller: stored call, p50",
                    Unit.MICROSECONDS,
                    _ -> running.latency.get().stored())
                .versus(statement, FIGURE, NO_GOAL)
                .versus(update, FIGURE, 0.5),
            row("each with its own id", Unit.PER_SECOND, rounds, Round::perSecond)
                .versus(jdbc, DurablePeer.OWN_IDS, NO_GOAL)
                .versus(batches, FIGURE, NO_GOAL),
            Workload.rate(
                    "first calls to " + ids + " new ids", _ -> running.firstCalls.get().perSecond())
                .versus(batching, DurablePeer.NEW_IDS, 1.5),
            Workload.rate("first calls, passivated a second later", _ -> passivatedRate())
                .versus(batching, DurablePeer.NEW_IDS, 1.5)
                .versus(unpassivated, FIGURE, 0.5),
            heap(running).withGoal(new Threshold.AtMost(2_500)));
    return new Group(
        "running",
        Stream.of(calls, costs(), joinAndKill(running, ids)).flatMap(List::stream).toList());
  }

  private List<Workload> costs() throws SQLException {
    var nodes = row("a call's CPU time in the nodes", Unit.MICROSECONDS, rounds, Round::nodesCpu);
    var server =
        row("a call's CPU time in PostgreSQL", Unit.MICROSECONDS, rounds, Round::serverCpu);
    var bytes = row("allocated for a call", Unit.BYTES, rounds, Round::allocatedBytes);
    return rig.store().serverProcesses().isEmpty()
        ? List.of(nodes, bytes)
        : List.of(nodes, server, bytes);
  }

  private Group distantGroup() {
    String title = "round trip of " + DistantStore.ROUND_TRIP.toMillis() + " ms";
    return new Group(
            "distant", List.of(row(title, Unit.PER_SECOND, distantRounds, Round::perSecond)))
        .after(this::close);
  }

  private Workload row(
      String title, Unit unit, Once<List<CallRounds>> all, ToDoubleFunction<Round> figure) {
    var theirs = new Figure(pekko.title(), isPostgres(), () -> all.get().getLast().median(figure));
    return Workload.of("1,000 callers, " + title, unit, _ -> all.get().getFirst().median(figure))
        .versus(
            new PeerAlone(theirs, peers == Peers.ALL, running),
            FIGURE,
            unit == Unit.PER_SECOND ? new Threshold.Ratio(1.25) : NO_GOAL);
  }

  private List<CallRounds> measureDistant() throws Exception {
    try (var relay = new DistantStore(rig.store())) {
      var far =
          new Rig(
              rig.plan(),
              relay.store(),
              rig.jvmOptions(),
              rig.logs().resolve("distant"),
              rig.progress());
      try (var ours = new RunningCluster(far);
          var theirs = DurablePeer.batching(far)) {
        return alternate(far, ours, theirs);
      }
    }
  }

  private List<CallRounds> alternate(Rig on, RunningCluster ours, DurablePeer theirs)
      throws Exception {
    return CallRounds.alternate(
        on,
        peers == Peers.ALL && isPostgres()
            ? List.of(ours.cluster(), theirs.cluster())
            : List.of(ours.cluster()));
  }

  static Workload heap(RunningCluster running) {
    return Workload.of(
        "heap for a running id, on all nodes",
        Unit.BYTES,
        _ -> running.firstCalls.get().bytesPerId());
  }

  /** The rows that have the same goals with every store. */
  static List<Workload> joinAndKill(RunningCluster running, String ids) {
    return List.of(
        seconds("join among " + ids + " ids: it has its share", () -> running.join.get().share())
            .withGoal(new Threshold.AtMost(5)),
        seconds("join: longest call", () -> running.join.get().longestCall())
            .withGoal(new Threshold.AtMost(1)),
        seconds("kill -9 among " + ids + " ids: its ids answer", () -> running.kill.get().sample())
            .withGoal(new Threshold.AtMost(2)),
        seconds("kill -9: every one of them has answered", () -> running.kill.get().all()),
        seconds(
            "kill -9: longest call to another id", () -> running.kill.get().longestOtherCall()));
  }

  private Group idleGroup(String ids) {
    String few = text(IdleIds.FEW);
    return new Group(
            "idle",
            List.of(
                Workload.of(
                        ids + " idle ids: more heap than " + few,
                        Unit.BYTES,
                        _ -> idle.heapGrowth())
                    .withGoal(new Threshold.AtMost(10_000_000)),
                seconds(ids + " idle ids: start of three nodes", idle::secondsWithMany)
                    .versus(
                        new Figure("Roster, " + few + " idle ids", idle::secondsWithFew),
                        FIGURE,
                        1 / START_TOLERANCE)))
        .after(running::close);
  }

  private Group onceGroup() {
    var plain = new Figure("plain stored calls", () -> once.rates.get().plain());
    return new Group(
            "once",
            List.of(
                Workload.rate("exactly-once calls", _ -> once.rates.get().once())
                    .versus(plain, FIGURE, 0.8),
                Workload.rate(
                        "transfers: a call and a reliable send", _ -> once.rates.get().transfers())
                    .versus(plain, FIGURE, 0.3)))
        .after(running::close);
  }

  private Group dueGroup() {
    return new Group(
            "due",
            List.of(
                seconds("10,000 timers due together: the last", once::burstSeconds)
                    .withGoal(new Threshold.AtMost(2)),
                Workload.of(
                        "a single timer: lateness, p99",
                        Unit.MILLISECONDS,
                        _ -> once.singleP99Millis())
                    .withGoal(new Threshold.AtMost(50))))
        .after(running::close);
  }

  private Group pendingGroup(String ids) {
    return new Group(
            "pending",
            List.of(
                Workload.of(
                        ids + " pending timers: added heap", Unit.BYTES, _ -> pending.addedBytes())
                    .withGoal(new Threshold.AtMost(3_000_000)),
                Workload.of(
                        ids + " pending timers: added CPU",
                        Unit.PERCENT_OF_A_CORE,
                        _ -> pending.addedPercentOfCore())
                    .withGoal(new Threshold.AtMost(1))))
        .after(this::close);
  }

  private double plain() throws Exception {
    return running.latency.get().plain();
  }

  /** The rate without passivation comes first, because the nodes stop before the peers run. */
  private double passivatedRate() throws Exception {
    var _ = running.firstCalls.get();
    return running.passivatedRate();
  }

  private boolean isPostgres() {
    return rig.store().isPostgres();
  }

  private Peer bare(String title, boolean isPossible, Callable<Double> figure) {
    return new PeerAlone(new Figure(title, isPossible, figure), peers != Peers.NONE, running);
  }

  private static Workload seconds(String title, Callable<Double> measurement) {
    return Workload.of(title, Unit.SECONDS, _ -> measurement.call());
  }

  static String text(int number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  @Override
  public void close() throws SQLException {
    try (once;
        pekko) {
      running.close();
    }
  }

  /** A peer with one result. */
  private record Figure(String title, boolean isInstalled, Callable<Double> figure)
      implements Peer {

    Figure(String title, Callable<Double> figure) {
      this(title, true, figure);
    }

    @Override
    public String absence() {
      return "needs PostgreSQL";
    }

    @Override
    public Map<String, Double> measure(Set<String> keys, Effort effort) throws Exception {
      return Map.of(FIGURE, figure.call());
    }
  }
}
