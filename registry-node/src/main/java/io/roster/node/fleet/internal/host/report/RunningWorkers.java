package io.roster.node.fleet.internal.host.report;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.EvictingQueue;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.signal.ExitReason;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.activation.Ending.Cause;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.shard.ShardEnvironment.Moving;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts the starts, failures and moves of this node's workers, and delays their restarts. */
public final class RunningWorkers {

  private static final int REMEMBERED_MAX = 10_000;
  private static final int MOVES_MAX = 256;

  private final NodeName self;
  private final Part part;
  private final ShardLinks links;
  private final NodeMeters meters;
  private final WorkerFailures failures;

  // Thread-safe.
  private final RestartDelays delays = new RestartDelays();

  /** Workers whose process or node has failed, and that have not run since. */
  private final Cache<ProcessName, Boolean> failed =
      CacheBuilder.newBuilder().maximumSize(REMEMBERED_MAX).build();

  private final LongAdder started = new LongAdder();
  private final LongAdder framesRefused = new LongAdder();

  // Confined to the part.
  private final Queue<MoveView> recent = EvictingQueue.create(MOVES_MAX);
  private long movedOut;
  private long movedIn;
  private long aborted;
  private long shutDown;

  public RunningWorkers(
      NodeName self, Part part, ShardLinks links, NodeMeters meters, WorkerFailures failures) {
    this.part = part;
    this.links = links;
    this.self = self;
    this.meters = meters;
    this.failures = failures;
  }

  /**
   * Why a worker must wait for its next start. Thread-safe, like the methods that take an
   * activation.
   */
  public Optional<String> delay(ProcessName worker) {
    return delays.reason(worker, part.nowNanos());
  }

  void onStarted(Activation activation, boolean hasRun) {
    if (!activation.hasMoved()) {
      countStart(hasRun && failed.asMap().remove(activation.name()) != null);
    }
  }

  void onRestarted(Activation activation, ExitReason reason) {
    countStart(true);
    report(activation, Ending.describe(reason), false);
  }

  private void countStart(boolean isRestart) {
    started.increment();
    meters.starts.increment();
    if (isRestart) {
      meters.restarts.increment();
    }
  }

  /** An id that has never run is not kept, so there is nothing to delay. */
  void onFailedStart(Activation activation, String reason, boolean hasNeverRun) {
    if (hasNeverRun && activation.isDeclared()) {
      delays.addFirstStart(activation.name(), reason, part.nowNanos());
    }
    boolean isDelayed = hasNeverRun || delays.add(activation.name(), reason, part.nowNanos());
    report(activation, reason, isDelayed);
  }

  void onExited(Activation activation, Cause cause, ExitReason reason, boolean hasServed) {
    if (hasServed || cause == Cause.STOPPED) {
      delays.forget(activation.name());
    }
    if (reason.isRelinquished() || cause == Cause.PASSIVATED || cause == Cause.STOPPED) {
      return;
    }
    String text = Ending.describe(reason);
    boolean mayLoop = activation.isDeclared() || !hasServed;
    if (mayLoop && cause != Cause.REPLACED) {
      var _ = delays.add(activation.name(), text, part.nowNanos());
    }
    if (!reason.isExpected()) {
      onFailed(activation.name());
      report(activation, text, false);
    }
  }

  /** The next start of this worker is a restart. Thread-safe. */
  public void onFailed(ProcessName worker) {
    failed.put(worker, true);
  }

  /** A new worker of this name does not inherit a delay. Thread-safe. */
  public void forget(ProcessName worker) {
    delays.forget(worker);
  }

  /** Counts an invalid frame, for the {@link #stats}. Thread-safe. */
  public void onFrameRefused() {
    framesRefused.increment();
  }

  private void report(Activation activation, String reason, boolean cannotStart) {
    meters.ofType(activation.ownership().type()).onFailure(activation.name(), reason);
    failures.add(activation.name(), reason, cannotStart);
    links.broadcast(new FleetMessage.Failed(activation.name(), reason, cannotStart));
  }

  // On the part

  public void onMoveEnded(Moving move, Optional<String> failure) {
    int count = move.workers().size();
    if (failure.isPresent()) {
      aborted += count;
      meters.movesAborted.increment(count);
    } else if (move.isLeaving()) {
      movedOut += count;
      meters.movesOut.increment(count);
    } else {
      movedIn += count;
      meters.movesIn.increment(count);
    }
    views(move, failure.map(reason -> "stayed: " + reason).orElse("moved"), true)
        .forEach(recent::add);
  }

  public void onShutDown(int workers) {
    shutDown += workers;
  }

  /** The workers that have left this node since its start. */
  public DrainReport departures() {
    return new DrainReport((int) movedOut, (int) shutDown);
  }

  public List<MoveView> moves(List<Moving> active) {
    var views = new ArrayList<>(recent);
    active.forEach(
        move -> views(move, move.isLeaving() ? "leaving" : "arriving", false).forEach(views::add));
    return views;
  }

  private Stream<MoveView> views(Moving move, String phase, boolean isOver) {
    NodeName from = move.isLeaving() ? self : move.peer().name();
    NodeName to = move.isLeaving() ? move.peer().name() : self;
    return move.workers().stream()
        .limit(MOVES_MAX)
        .map(worker -> new MoveView(worker, from, to, phase, isOver, age(move)));
  }

  private Duration age(Moving move) {
    return Duration.ofNanos(part.nowNanos() - move.startNanos());
  }

  public FleetStats stats(int running, List<Moving> active) {
    return new FleetStats(
        running,
        started.sum(),
        movedOut,
        movedIn,
        aborted,
        active.stream().mapToInt(move -> Math.max(1, move.workers().size())).sum(),
        active.stream().map(this::age).max(Duration::compareTo).orElse(Duration.ZERO),
        framesRefused.sum());
  }
}
