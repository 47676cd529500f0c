package io.roster.node.fleet.internal;

import com.google.common.collect.EvictingQueue;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.FleetStats;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.internal.LocalWorker.State;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tracks and limits the moves to and from this node. Confined to the fleet's part. */
final class Moves {
  private static final int RECENT_MAX = 256;
  private static final int LEAVING_MAX = 256;
  private static final Duration SLOW = Duration.ofMillis(100);

  /** More than one, so that a few stuck moves do not block all others. */
  private static final int SLOW_MAX = 8;

  private record Move(LocalWorker worker, NodeName from, NodeName to, long startNanos) {}

  private final FleetContext fleet;
  private final Map<LocalWorker, Move> leaving = new LinkedHashMap<>();
  private final Map<LocalWorker, Move> arriving = new LinkedHashMap<>();
  private final Queue<MoveView> recent = EvictingQueue.create(RECENT_MAX);
  private long movedOut;
  private long movedIn;
  private long aborted;

  Moves(FleetContext fleet) {
    this.fleet = fleet;
  }

  /** Callers wait while a worker moves, so new moves start only while the oldest are fast. */
  boolean mayStart(long nowNanos) {
    var oldest = leaving.values().stream().limit(SLOW_MAX);
    return leaving.size() < LEAVING_MAX
        && oldest.filter(move -> nowNanos - move.startNanos > SLOW.toNanos()).count() < SLOW_MAX;
  }

  void start(LocalWorker worker, NodeId to) {
    if (worker.state == State.UNREACHABLE) { // it has no state to move
      worker.stop(new ExitReason.Shutdown("belongs on node " + to), false);
      return;
    }
    worker.state = State.LEAVING;
    worker.notMovedReason = "the move to " + to + " had not finished";
    leaving.put(worker, new Move(worker, fleet.self, to.name(), fleet.now()));
    worker.send(new WorkerInput.MoveTo(to));
  }

  void accept(LocalWorker worker, NodeId from) {
    worker.state = State.ARRIVING;
    arriving.put(worker, new Move(worker, from.name(), fleet.self, fleet.now()));
  }

  void complete(LocalWorker worker) {
    if (finish(leaving, worker, "moved")) {
      movedOut++;
      fleet.meters.movesOut.increment();
    } else if (finish(arriving, worker, "moved")) {
      movedIn++;
      fleet.meters.movesIn.increment();
    }
  }

  void abort(LocalWorker worker, Supplier<String> reason) {
    var moves = leaving.containsKey(worker) ? leaving : arriving;
    if (moves.containsKey(worker) && finish(moves, worker, reason.get())) {
      aborted++;
      fleet.meters.movesAborted.increment();
    }
  }

  private boolean finish(Map<LocalWorker, Move> moves, LocalWorker worker, String result) {
    Move move = moves.remove(worker);
    return move != null && recent.add(view(move, result, true));
  }

  void onNodeDown(NodeId node) {
    active()
        .filter(move -> move.from.equals(node.name()) || move.to.equals(node.name()))
        .forEach(move -> move.worker.send(new WorkerInput.NodeDown(node)));
  }

  private Stream<Move> active() {
    return Stream.concat(leaving.values().stream(), arriving.values().stream());
  }

  List<MoveView> views() {
    var views = new ArrayList<>(recent);
    leaving.values().forEach(move -> views.add(view(move, "leaving", false)));
    arriving.values().forEach(move -> views.add(view(move, "arriving", false)));
    return views;
  }

  private MoveView view(Move move, String phase, boolean isOver) {
    return new MoveView(move.worker.name, move.from, move.to, phase, isOver, age(move));
  }

  private Duration age(Move move) {
    return Duration.ofNanos(fleet.now() - move.startNanos);
  }

  long movedOut() {
    return movedOut;
  }

  FleetStats stats(int running, long started, long framesRefused) {
    int active = leaving.size() + arriving.size();
    Duration oldest = active().map(this::age).max(Duration::compareTo).orElse(Duration.ZERO);
    return new FleetStats(
        running, started, movedOut, movedIn, aborted, active, oldest, framesRefused);
  }
}
