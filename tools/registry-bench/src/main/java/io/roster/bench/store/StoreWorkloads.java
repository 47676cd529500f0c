package io.roster.bench.store;

import com.google.common.collect.Lists;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Suite;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.Rig;
import io.roster.bench.pekko.DurablePeer;
import io.roster.bench.store.RunningCluster.Join;
import io.roster.bench.store.RunningCluster.Kill;
import io.roster.bench.store.RunningCluster.Latency;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of the benchmark on a database, with their peers and goals. */
final class StoreWorkloads implements AutoCloseable {

  /** Which peers run. */
  enum Peers {
    ALL,
    /** All but Pekko. */
    BARE,
    NONE
  }

  /** Measurements with short rounds have this many times as many. */
  static final int SHORT_ROUNDS = 7;

  private static final String FIGURE = "figure";
  private static final Threshold AHEAD_OF_PEKKO = new Threshold.Ratio(1.25);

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

  StoreWorkloads(Rig rig, Peers peers) {
    this.rig = rig;
    this.peers = peers;
    this.running = new RunningCluster(rig);
    this.idle = new IdleIds(rig);
    this.bare = new BareWrites(rig);
    this.once = new OnceCluster(rig);
    this.pending = new PendingTimers(rig);
    this.pekko = DurablePeer.batching(rig);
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
      // It needs the warm clusters, which the group of running ids stops.
      groups.addFirst(distantGroup());
    }
    return new Suite("workers", groups);
  }

  private Group runningGroup(String ids) throws SQLException {
    var events =
        joinAndKill(rig, running, ids).stream().map(row -> row.after(pekko::close)).toList();
    return new Group(
        "running",
        Stream.of(oneCaller(), manyCallers(), firstCalls(ids), events)
            .flatMap(List::stream)
            .toList());
  }

  private List<Workload> oneCaller() {
    Duration round = rig.plan().round();
    var updates =
        new RoundSeries<>(
            "simple UPDATE",
            () -> bare.singleUpdate(round.multipliedBy(2)),
            () -> new Latency(0, bare.singleUpdate(round.dividedBy(4))));
    var latency =
        new Contest<>(
            rig,
            shortRounds(),
            running.latency(),
            peers != Peers.NONE && isPostgres() ? updates : null);
    var statement =
        bare(
            "plain call + store's statement",
            true,
            () -> plusPlainCall(bare.storeStatement(), latency));
    var update =
        bare(
            "plain call + simple UPDATE",
            isPostgres(),
            () -> plusPlainCall(latency.theirs(Latency::stored), latency));
    return List.of(
        Workload.of(
            "one caller: plain call, p50", Unit.MICROSECONDS, _ -> latency.ours(Latency::plain)),
        Workload.of(
                "one caller: stored call, p50",
                Unit.MICROSECONDS,
                _ -> latency.ours(Latency::stored))
            .versus(statement, FIGURE)
            .versus(update, FIGURE, 0.5));
  }

  private static Rounds plusPlainCall(Rounds writes, Contest<Latency> latency) throws Exception {
    double plain = latency.ours(Latency::plain).median();
    return writes.map(write -> plain + write);
  }

  private List<Workload> manyCallers() throws SQLException {
    var calls = versusPekko(running.ownIds(), () -> CallRound.measure(rig, pekko.cluster()));
    var jdbc = DurablePeer.jdbc(rig);
    var batching =
        pekko(pekko.title(), () -> pekko.withFirstMinute(calls.theirs(CallRound::perSecond)));
    var rate =
        Workload.rate(
                "1,000 callers, each with its own id",
                _ -> running.withFirstMinute(calls.ours(CallRound::perSecond)))
            .versus(batching, FIGURE, AHEAD_OF_PEKKO)
            .versus(pekko(jdbc.title(), () -> jdbcRates(jdbc)), FIGURE)
            .versus(bare("PostgreSQL, batched", isPostgres(), bare::batchedUpdates), FIGURE);
    var nodes =
        row("a call's CPU time in the nodes", Unit.MICROSECONDS, calls, CallRound::nodesCpu);
    var server =
        row("a call's CPU time in PostgreSQL", Unit.MICROSECONDS, calls, CallRound::serverCpu);
    var bytes = row("allocated for a call", Unit.BYTES, calls, CallRound::allocatedBytes);
    return rig.store().serverProcesses().isEmpty()
        ? List.of(rate, nodes, bytes)
        : List.of(rate, nodes, server, bytes);
  }

  private Rounds jdbcRates(DurablePeer jdbc) throws Exception {
    close();
    try (jdbc) {
      jdbc.cluster().warmUp();
      return jdbc.withFirstMinute(Rounds.repeat(shortRounds(), jdbc.cluster()::ownIdsRate));
    }
  }

  private List<Workload> firstCalls(String ids) {
    var first = newIdsVersusPekko(running.firstCalls(), () -> pekko.cluster().newIdsRate());
    var passivated =
        newIdsVersusPekko(running.passivated(), () -> pekko.cluster().passivatedRate());
    var batching = pekko(pekko.title(), () -> first.theirs(rate -> rate));
    return List.of(
        Workload.rate("first calls to " + ids + " new ids", _ -> first.ours(rate -> rate))
            .versus(batching, FIGURE, 1.5),
        Workload.rate("first calls, passivated a second later", _ -> passivated.ours(rate -> rate))
            .after(first::run)
            .versus(batching, FIGURE, 1.5)
            .versus(
                pekko(pekko.title() + ", passivated", () -> passivated.theirs(rate -> rate)),
                FIGURE)
            .versus(peer("Roster, not passivated", () -> first.ours(rate -> rate)), FIGURE, 0.5),
        heap(running).atMost(2_500));
  }

  private Group distantGroup() {
    String title = "round trip of " + CallRound.ROUND_TRIP.toMillis() + " ms";
    var calls = versusPekko(running.distant(), () -> CallRound.distantRate(pekko.cluster()));
    return Group.of("distant", row(title, Unit.PER_SECOND, calls, rate -> rate));
  }

  private <T> Workload row(String title, Unit unit, Contest<T> calls, ToDoubleFunction<T> figure) {
    return Workload.of("1,000 callers, " + title, unit, _ -> calls.ours(figure))
        .versus(
            pekko(pekko.title(), () -> calls.theirs(figure)),
            FIGURE,
            unit == Unit.PER_SECOND ? AHEAD_OF_PEKKO : new Threshold.None());
  }

  private <T> Contest<T> versusPekko(RoundSeries<T> ours, Callable<T> round) {
    return new Contest<>(
        rig, shortRounds(), ours, pekkoSeries(() -> pekko.cluster().warmUp(), round));
  }

  private Contest<Double> newIdsVersusPekko(RoundSeries<Double> ours, Callable<Double> round) {
    return new Contest<>(
        rig, rig.plan().rounds(), ours, pekkoSeries(() -> pekko.cluster().warmUpNewIds(), round));
  }

  private <T> @Nullable RoundSeries<T> pekkoSeries(Effort.Body warmUp, Callable<T> round) {
    return peers == Peers.ALL && isPostgres()
        ? new RoundSeries<>(pekko.title(), warmUp, round)
        : null;
  }

  private int shortRounds() {
    return SHORT_ROUNDS * rig.plan().rounds();
  }

  static Workload heap(RunningCluster running) {
    return Workload.single(
        "heap for a running id, on all nodes", Unit.BYTES, _ -> running.bytesPerId());
  }

  /** The rows that have the same goals with every store. */
  static List<Workload> joinAndKill(Rig rig, RunningCluster running, String ids) {
    var join = new Contest<>(rig, rig.plan().rounds(), running.joins(), null);
    var kill = new Contest<>(rig, rig.plan().rounds(), running.kills(), null);
    return List.of(
        seconds("join among " + ids + " ids: it has its share", () -> join.ours(Join::share))
            .atMost(5),
        seconds("join: longest call", () -> join.ours(Join::longestCall)).atMost(1),
        seconds("kill -9 among " + ids + " ids: its ids answer", () -> kill.ours(Kill::sample))
            .atMost(2),
        seconds("kill -9: every one of them has answered", () -> kill.ours(Kill::all)),
        seconds("kill -9: longest call to another id", () -> kill.ours(Kill::longestOtherCall)));
  }

  private Group idleGroup(String ids) {
    String few = text(IdleIds.FEW);
    return Group.of(
            "idle",
            Workload.single(
                    ids + " idle ids: more heap than " + few, Unit.BYTES, _ -> idle.heapGrowth())
                .atMost(10_000_000),
            seconds(
                    ids + " idle ids: start of three nodes",
                    () -> Rounds.of(idle.secondsWithMany()))
                .versus(
                    peer("Roster, " + few + " idle ids", () -> Rounds.of(idle.secondsWithFew())),
                    FIGURE,
                    1 / START_TOLERANCE))
        .after(this::closeRunning);
  }

  private Group onceGroup() {
    var plain = peer("plain stored calls", () -> once.rates.get().plain());
    return Group.of(
            "once",
            Workload.rate("exactly-once calls", _ -> once.rates.get().once())
                .versus(plain, FIGURE, 0.8),
            Workload.rate(
                    "transfers: a call and a reliable send", _ -> once.rates.get().transfers())
                .versus(plain, FIGURE, 0.3))
        .after(this::closeRunning);
  }

  private Group dueGroup() {
    return Group.of(
            "due",
            seconds("10,000 timers due together: the last", once::burstSeconds).atMost(2),
            Workload.of(
                    "a single timer: lateness, p99", Unit.MILLISECONDS, _ -> once.singleP99Millis())
                .atMost(50))
        .after(this::closeRunning);
  }

  private Group pendingGroup(String ids) {
    return Group.of(
            "pending",
            Workload.single(
                    ids + " pending timers: added heap", Unit.BYTES, _ -> pending.addedBytes())
                .atMost(3_000_000),
            Workload.single(
                    ids + " pending timers: added CPU",
                    Unit.PERCENT_OF_A_CORE,
                    _ -> pending.addedPercentOfCore())
                .atMost(1))
        .after(this::close);
  }

  private boolean isPostgres() {
    return rig.store().isPostgres();
  }

  /** A peer that runs after all nodes have stopped. */
  private Peer bare(String title, boolean isPossible, Callable<Rounds> figure) {
    Callable<Rounds> alone =
        () -> {
          close();
          return figure.call();
        };
    return optionalPeer(title, peers != Peers.NONE, isPossible, alone);
  }

  private Peer pekko(String title, Callable<Rounds> figure) {
    return optionalPeer(title, peers == Peers.ALL, isPostgres(), figure);
  }

  private static Peer optionalPeer(
      String title, boolean isWanted, boolean isPossible, Callable<Rounds> figure) {
    return peer(title, figure)
        .onlyIf(isWanted, "is left out by --peers")
        .onlyIf(isPossible, "needs PostgreSQL");
  }

  /** A peer with one result. */
  private static Peer peer(String title, Callable<Rounds> figure) {
    return Peer.of(title, (_, _) -> Map.of(FIGURE, figure.call()));
  }

  private static Workload seconds(String title, Callable<Rounds> measurement) {
    return Workload.of(title, Unit.SECONDS, _ -> measurement.call());
  }

  static String text(int number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  private void closeRunning() throws SQLException {
    try (pekko) {
      running.close();
    }
  }

  @Override
  public void close() throws SQLException {
    try (once) {
      closeRunning();
    }
  }
}
