package io.roster.node.admin.picture;

import com.google.common.base.Ascii;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.admin.picture.NodeStatus.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records what happened to the members and where their workers went. Times are epoch milliseconds.
 * Thread-safe.
 */
final class Chronicle {

  private static final int EVENTS_MAX = 500;

  /** Workers have stopped leaving a node if none has left for this long. */
  private static final long QUIET_MILLIS = 2_000;

  /** Members that a node finds so soon after its start were there before it. */
  private static final long JOIN_MILLIS = 3_000;

  private static final long LEFT_SHOWN_MILLIS = 60_000;

  /** Failures of workers within this time share one event, so that they cannot displace others. */
  private static final long FAILURES_MILLIS = 30_000;

  private static final int REASON_CHARS_MAX = 120;

  /** A mark on the charts. The components are JSON keys; {@code level} is a {@link Verdict}'s. */
  record Event(long atMs, String level, String text) {}

  /** {@code settled} is the last state other than {@code SUSPECT}. */
  private record Known(NodeId id, State state, State settled, long sinceMillis) {}

  /** A node that workers have left, because it failed or by a move. */
  private record Origin(NodeId node, boolean isFailure) {}

  /** The workers that have left one origin. */
  private static final class Departures {
    final Set<ProcessName> pending = new HashSet<>();
    int resumed;
    long lastMillis;
    int reported;
    @Nullable Event event;
  }

  private long startMillis;
  private final Map<NodeName, Known> members = new TreeMap<>();
  private final Map<Origin, Departures> departures = new HashMap<>();
  private final Deque<Event> events = new ArrayDeque<>();
  private @Nullable Event failureEvent;
  private int failures;
  private boolean isStoreAway;
  private boolean hasQuorum;

  Chronicle(NodeName self, long nowMillis) {
    add(nowMillis, "good", self + " started");
  }

  /** Takes the current states of all members. */
  synchronized void observe(Map<NodeId, State> states, long nowMillis) {
    startMillis = members.isEmpty() ? nowMillis : startMillis;
    states.forEach((id, state) -> observe(id, state, nowMillis));
    members.values().removeIf(known -> !states.containsKey(known.id));
    departures.forEach((origin, gone) -> report(origin, gone, states.get(origin.node), nowMillis));
    departures
        .entrySet()
        .removeIf(
            entry ->
                isQuiet(entry.getValue(), nowMillis) && isOver(states.get(entry.getKey().node)));
    while (!events.isEmpty() && events.element().atMs < nowMillis - LoadHistory.SPAN_MILLIS) {
      events.remove();
    }
  }

  private void observe(NodeId id, State state, long nowMillis) {
    var known = members.get(id.name());
    if (known == null || !known.id.equals(id)) {
      members.put(id.name(), new Known(id, state, state, state.isUp() ? nowMillis : 0));
      if (state.isUp() && nowMillis - startMillis > JOIN_MILLIS) {
        add(nowMillis, "good", id.name() + (known == null ? " joined" : " started again"));
      }
    } else if (state == State.SUSPECT || state == known.settled) {
      members.put(id.name(), new Known(id, state, known.settled, known.sinceMillis));
    } else {
      members.put(id.name(), new Known(id, state, state, nowMillis));
      onChange(id, known.settled, state, nowMillis);
    }
  }

  private void onChange(NodeId id, State before, State state, long nowMillis) {
    var name = id.name();
    if (state.isUp() && !before.isUp()) {
      departures.keySet().removeIf(origin -> origin.node.equals(id));
      add(nowMillis, "good", name + " is back");
    } else if (state == State.UP && before == State.DRAINING) {
      departures.keySet().removeIf(origin -> origin.node.equals(id));
      add(nowMillis, "good", name + " accepts workers again");
    } else if (state == State.DRAINING) {
      add(nowMillis, "busy", name + " is draining");
    } else if (state == State.LEFT) {
      add(nowMillis, "busy", name + " has left");
    } else if (!state.isUp()) {
      add(nowMillis, "bad", name + (state == State.DEAD ? " is dead" : " is cut off"));
    }
  }

  private void report(Origin origin, Departures gone, @Nullable State state, long nowMillis) {
    boolean wasFalseAlarm = origin.isFailure && state != null && state.isUp();
    if (gone.reported != gone.resumed && isQuiet(gone, nowMillis) && !wasFalseAlarm) {
      gone.reported = gone.resumed;
      events.remove(gone.event); // one event per node, with the latest count
      var workers = Findings.count(gone.resumed, "worker");
      add(
          gone.lastMillis,
          "note",
          origin.isFailure
              ? workers + " of " + origin.node.name() + " restarted elsewhere"
              : workers + " moved away from " + origin.node.name());
      gone.event = events.getLast();
    }
  }

  private static boolean isQuiet(Departures gone, long nowMillis) {
    return nowMillis - gone.lastMillis >= QUIET_MILLIS;
  }

  private static boolean isOver(@Nullable State state) {
    return state == null || state == State.UP || state == State.STARTING;
  }

  /** A worker has left {@code from}, and does not run yet. */
  synchronized void onGone(ProcessName worker, NodeId from, boolean isFailure, long nowMillis) {
    var gone = departures.computeIfAbsent(new Origin(from, isFailure), _ -> new Departures());
    gone.pending.add(worker);
    gone.lastMillis = nowMillis;
  }

  /** The number of workers that have left a node and have not run since. */
  synchronized int awaited() {
    int awaited = 0;
    for (var gone : departures.values()) {
      awaited += gone.pending.size();
    }
    return awaited;
  }

  synchronized void onRunning(ProcessName worker, long nowMillis) {
    for (var gone : departures.values()) {
      if (gone.pending.remove(worker)) {
        gone.resumed++;
        gone.lastMillis = nowMillis;
      }
    }
  }

  synchronized void onFailure(ProcessName worker, String reason, long nowMillis) {
    Event open = failureEvent;
    boolean continues =
        open != null && nowMillis - open.atMs < FAILURES_MILLIS && events.remove(open);
    failures = continues ? failures + 1 : 1;
    String text = worker + " failed: " + Ascii.truncate(reason, REASON_CHARS_MAX, "...");
    add(
        continues && open != null ? open.atMs : nowMillis,
        "warn",
        continues ? Findings.count(failures, "failure") + " of workers; last, " + text : text);
    failureEvent = events.getLast();
  }

  /** Takes the current state of the database. */
  synchronized void observeStore(boolean isAway, long nowMillis) {
    if (isAway != isStoreAway) {
      isStoreAway = isAway;
      add(
          nowMillis,
          isAway ? "bad" : "good",
          isAway ? "the store cannot be reached" : "the store replies again");
    }
  }

  /** The wait for the first quorum is no loss. */
  synchronized void observeQuorum(boolean isHeld, long nowMillis) {
    if (isHeld != hasQuorum) {
      hasQuorum = isHeld;
      add(
          nowMillis,
          isHeld ? "good" : "bad",
          isHeld ? "this node holds the quorum" : "this node has lost the quorum");
    }
  }

  /** Whether workers have recently left a node that has not failed. */
  synchronized boolean hasRecentMoves(long nowMillis) {
    return departures.entrySet().stream()
        .anyMatch(it -> !it.getKey().isFailure && !isQuiet(it.getValue(), nowMillis));
  }

  /**
   * The members, sorted by name.
   *
   * @param isMissing whether a worker should run but does not
   */
  synchronized List<NodeStatus> nodes(
      Predicate<ProcessName> isMissing, Map<NodeName, NodeName> relays, long nowMillis) {
    var nodes = new ArrayList<NodeStatus>();
    members.forEach(
        (name, known) -> {
          if (known.state != State.LEFT || nowMillis - known.sinceMillis < LEFT_SHOWN_MILLIS) {
            boolean isFailure = known.state != State.DRAINING && known.state != State.LEFT;
            var gone = isOver(known.state) ? null : departures.get(new Origin(known.id, isFailure));
            int resumed = gone == null ? 0 : gone.resumed;
            int pending = gone == null ? 0 : (int) gone.pending.stream().filter(isMissing).count();
            var relay = relays.get(name);
            nodes.add(
                new NodeStatus(
                    name.value(),
                    known.state,
                    resumed,
                    pending,
                    relay == null ? "" : relay.value()));
          }
        });
    return nodes;
  }

  synchronized List<Event> events() {
    return List.copyOf(events);
  }

  private void add(long atMillis, String level, String text) {
    if (events.size() == EVENTS_MAX) {
      events.remove();
    }
    events.add(new Event(atMillis, level, text));
  }
}
