package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.MoveView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The moves that this node takes part in, and how many it begins at a time. Confined to the fleet's
 * thread.
 */
final class Moves {

  private static final int RECENT_MAX = 256;

  private final NodeName self;
  private final FleetOptions.Bounds bounds;

  /** Those under way, the oldest first. */
  private final Map<ProcessName, LocalWorker> leaving = new LinkedHashMap<>();

  private final Map<ProcessName, LocalWorker> arriving = new LinkedHashMap<>();
  private final Deque<MoveView> recent = new ArrayDeque<>();
  private long out;
  private long in;
  private long calledOff;

  Moves(NodeName self, FleetOptions.Bounds bounds) {
    this.self = self;
    this.bounds = bounds;
  }

  /**
   * Whether another worker may leave now. The callers of a worker wait while it moves: so more
   * begin to move only while those under way are quick.
   */
  boolean mayBegin(long nowNanos) {
    long slowNanos = bounds.slowAfter().toNanos();
    long slow =
        leaving.values().stream()
            .limit(bounds.slowMax())
            .filter(worker -> nowNanos - worker.movingNanos > slowNanos)
            .count();
    return leaving.size() < bounds.movesMax() && slow < bounds.slowMax();
  }

  void leaves(LocalWorker worker, NodeName to, long nowNanos) {
    worker.moves(to, nowNanos);
    leaving.put(worker.name(), worker);
  }

  void arrives(LocalWorker worker, NodeName from, long nowNanos) {
    worker.moves(from, nowNanos);
    arriving.put(worker.name(), worker);
  }

  /** The move of {@code worker} is over, if it moves; {@code how} is for people. */
  void over(LocalWorker worker, String how, boolean hasMoved, long nowNanos) {
    boolean hasLeft = leaving.remove(worker.name(), worker);
    if (!hasLeft && !arriving.remove(worker.name(), worker)) {
      return;
    }
    if (!hasMoved) {
      calledOff++;
    } else if (hasLeft) {
      out++;
    } else {
      in++;
    }
    if (recent.size() == RECENT_MAX) {
      recent.removeFirst();
    }
    recent.add(view(worker, hasLeft, how, true, nowNanos));
  }

  private MoveView view(
      LocalWorker worker, boolean isLeaving, String phase, boolean isOver, long nowNanos) {
    return new MoveView(
        worker.name(),
        isLeaving ? self : worker.other,
        isLeaving ? worker.other : self,
        phase,
        isOver,
        Duration.ofNanos(nowNanos - worker.movingNanos));
  }

  /** The latest that are over, then those under way. */
  List<MoveView> views(long nowNanos) {
    var views = new ArrayList<>(recent);
    leaving.values().forEach(worker -> views.add(view(worker, true, "leaving", false, nowNanos)));
    arriving.values().forEach(w -> views.add(view(w, false, "arriving", false, nowNanos)));
    return views;
  }

  /** The workers that are on their way, either way. */
  List<LocalWorker> underWay() {
    var all = new ArrayList<>(leaving.values());
    all.addAll(arriving.values());
    return all;
  }

  long out() {
    return out;
  }

  long in() {
    return in;
  }

  long calledOff() {
    return calledOff;
  }
}
