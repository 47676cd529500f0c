package io.roster.testkit.drill.internal.app;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.core.internal.holder.HolderEvent;
import io.roster.testkit.drill.internal.app.AppJournals.Entry;
import io.roster.testkit.drill.internal.app.AppJournals.Jvm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Whose code runs for each name, lock and election, by the journals of all JVMs. It does no I/O and
 * reads no clock. Not thread-safe.
 */
final class RunLedger {
  /** Further overlaps are only counted. */
  static final int OVERLAPS_MAX = 10_000;

  /**
   * A shorter overlap is within the error of the journals, unless it follows a pause: a JVM writes
   * an owner's end a moment after it has released the name.
   */
  static final Duration RESOLUTION = Duration.ofMillis(100);

  interface Listener {
    /** The code of {@code run} has begun or ceased to run for the name, or has become a zombie. */
    void changed(String name, HolderRun run, List<HolderRun> running, Duration at);

    /** A run is over, or the drill is. */
    void ended(HolderRun run, Duration at);

    void erred(HolderRun run, String mistake);
  }

  private record Key(Jvm jvm, long id) {}

  private final Listener listener;
  private final Map<Key, HolderRun> runs = new LinkedHashMap<>();

  /** Without those that are paused. */
  private final ListMultimap<String, HolderRun> running = ArrayListMultimap.create();

  private final ListMultimap<String, Overlap> open = ArrayListMultimap.create();
  private final List<Overlap> overlaps = new ArrayList<>();
  private long unlisted;
  private Duration now = Duration.ZERO;
  private Duration pausedAt = Duration.ZERO;

  RunLedger(Listener listener) {
    this.listener = listener;
  }

  /** An entry that comes late counts at the time of the latest. */
  void add(Entry entry) {
    advance(entry.at());
    Optional<HolderEvent> event = entry.event();
    if (event.isPresent()) {
      add(new Key(entry.jvm(), event.get().id()), event.get());
    } else {
      endAll(entry.jvm());
    }
  }

  private void add(Key key, HolderEvent event) {
    HolderRun run = runs.computeIfAbsent(key, _ -> new HolderRun(key.jvm, event.kind(), now));
    switch (event.fact()) {
      case OWNS -> {
        run.code = event.text();
        if (run.tokens.put(event.name(), event.number()) == null) {
          begin(event.name(), run, false);
        }
      }
      case RELEASES -> {
        cease(event.name(), run);
        run.tokens.remove(event.name());
      }
      case LOSES -> {
        run.tokens.keySet().forEach(name -> open.get(name).forEach(it -> it.yields(run)));
        run.lostAt = now;
        run.wasStruck = true;
        run.grace = Duration.ofMillis(event.number());
        run.reason = event.text();
      }
      case LINGERS -> {
        run.code = run.code.isEmpty() ? event.name() : run.code;
        run.stack = event.text();
        run.tokens.keySet().forEach(name -> listener.changed(name, run, runsOf(name), now));
      }
      case ERRS -> listener.erred(run, event.text());
      case ENDS -> end(key);
      case RECORDS, WRITES, SUCCEEDS, FAILS, STOPS ->
          throw new IllegalArgumentException("expected an event of a holder, got: " + event);
    }
  }

  private void begin(String name, HolderRun run, boolean followsPause) {
    for (HolderRun rival : running.get(name)) {
      Overlap last = run.overlap;
      // The loser of a conflict loses its name first, and is then told to stop.
      if (last != null
          && last.name.equals(name)
          && last.has(rival)
          && now.minus(last.until).compareTo(RESOLUTION) < 0
          && overlaps.reversed().remove(last)) {
        open.put(name, last);
      } else {
        var mine = new Overlap.Side(run, run.tokens.getOrDefault(name, 0L));
        var theirs = new Overlap.Side(rival, rival.tokens.getOrDefault(name, 0L));
        open.put(
            name,
            followsPause
                ? new Overlap(name, mine, theirs, now, true)
                : new Overlap(name, theirs, mine, now, false));
      }
    }
    running.put(name, run);
    listener.changed(name, run, runsOf(name), now);
  }

  private void cease(String name, HolderRun run) {
    if (!running.remove(name, run)) {
      return;
    }
    for (Overlap overlap : List.copyOf(open.get(name))) {
      if (overlap.has(run)) {
        open.remove(name, overlap);
        if (!run.isPaused) {
          overlap.yields(run);
        }
        close(overlap, run);
      }
    }
    listener.changed(name, run, runsOf(name), now);
  }

  private void close(Overlap overlap, HolderRun run) {
    overlap.until = now;
    if (!overlap.followsPause && overlap.length().compareTo(RESOLUTION) < 0) {
      return;
    }
    if (overlaps.size() < OVERLAPS_MAX) {
      overlaps.add(overlap);
      run.overlap = overlap;
    } else {
      unlisted++;
    }
  }

  private void end(Key key) {
    HolderRun run = runs.remove(key);
    if (run != null) {
      run.endedAt = now;
      run.tokens.keySet().forEach(name -> cease(name, run));
      listener.ended(run, now);
    }
  }

  private void endAll(Jvm jvm) {
    for (Key key : runs.keySet().stream().filter(it -> it.jvm.equals(jvm)).toList()) {
      runs.computeIfPresent(key, (_, run) -> struck(run));
      end(key);
    }
  }

  private static HolderRun struck(HolderRun run) {
    run.wasStruck = true;
    return run;
  }

  void pause(String node, Duration at) {
    advance(at);
    pausedAt = now;
    for (HolderRun run : runsOn(node)) {
      struck(run).isPaused = true;
      run.tokens.keySet().forEach(name -> cease(name, run));
    }
  }

  void resume(String node, Duration at) {
    advance(at);
    for (HolderRun run : runsOn(node).stream().filter(it -> it.isPaused).toList()) {
      run.isPaused = false;
      run.lostAt = run.lostAt == null ? null : run.lostAt.plus(now.minus(pausedAt));
      run.tokens.keySet().forEach(name -> begin(name, run, true));
    }
  }

  /** Ends all runs and overlaps, without a change of any name's holders. */
  void finish(Duration at) {
    advance(at);
    open.values().forEach(overlap -> close(overlap, overlap.stale.run()));
    open.clear();
    for (HolderRun run : runs.values()) {
      run.endedAt = now;
      listener.ended(run, now);
    }
    runs.clear();
  }

  private void advance(Duration at) {
    now = at.compareTo(now) > 0 ? at : now;
  }

  private List<HolderRun> runsOn(String node) {
    return runs.values().stream().filter(it -> it.jvm.place().equals(node)).toList();
  }

  List<HolderRun> runsOf(String name) {
    return List.copyOf(running.get(name));
  }

  Collection<HolderRun> runs() {
    return runs.values();
  }

  List<Overlap> overlaps() {
    return overlaps;
  }

  long unlisted() {
    return unlisted;
  }
}
