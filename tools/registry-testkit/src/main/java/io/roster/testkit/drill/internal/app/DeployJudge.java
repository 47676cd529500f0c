package io.roster.testkit.drill.internal.app;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Sets;
import io.roster.core.internal.holder.HolderEvent;
import io.roster.node.admin.internal.probe.StatePage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the failed calls and unreadable states of a deploy. It does no I/O and reads no clock. Not
 * thread-safe.
 */
final class DeployJudge {
  /** Of those that differ in more than their time. Further ones are counted, and never excused. */
  static final int FAILED_CALLS_MAX = 10_000;

  /** Why a finding does not fail the drill. */
  enum Excuse {
    NONE(""),
    UNDER_WAY("under way at the kill"),
    ONLY_KILLED_NODE("only the killed node could read the state"),
    NEW_TYPE("only the new build has the type");

    final String text;

    Excuse(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Equal failures of calls, or one unreadable state.
   *
   * @param place the caller, or the node that cannot read the state
   */
  record Finding(
      String name, String place, String reason, Excuse excuse, Duration first, long count) {}

  /** What one node has made of all states. */
  record Reading(int states, List<StatePage.Unreadable> unreadable, long movedIn) {}

  /** {@code calls} includes those that have failed, of which {@code unlisted} have no finding. */
  record Step(
      String name,
      long calls,
      List<Finding> failedCalls,
      long unlisted,
      int states,
      List<Finding> unreadable,
      long moves) {

    long failed() {
      return unlisted + count(failedCalls, false);
    }
  }

  private record Failure(String name, String caller, String reason, boolean wasUnderWay) {}

  private record Tally(Duration first, long count) {}

  /** A step while it runs. */
  private static final class Period {
    final Optional<AppFault> fault;
    final Duration from;
    final Map<Failure, Tally> failures = new LinkedHashMap<>();
    long calls;
    long unlisted;
    long moves;
    boolean isAllOld;
    Duration readAt = Duration.ZERO;
    Map<String, Reading> readings = Map.of();

    /** From the time in which the killed node was down. */
    Map<String, Reading> withoutKilled = Map.of();

    Period(Optional<AppFault> fault, Duration from) {
      this.fault = fault;
      this.from = from;
    }
  }

  private final List<Period> periods = new ArrayList<>();
  private final Map<String, Long> movedIn = new TreeMap<>();
  private int listed;
  private int newNodes;
  private @Nullable Duration killedAt;
  private @Nullable Duration noticedAt;

  DeployJudge() {
    periods.add(new Period(Optional.empty(), Duration.ZERO));
    periods.getFirst().isAllOld = true;
  }

  /** Call it just before the fault is applied. */
  void begin(AppFault fault, Duration at) {
    var period = new Period(Optional.of(fault), at);
    switch (fault.change()) {
      case UPGRADE -> newNodes++;
      case ROLL_BACK -> newNodes--;
      case NONE -> killedAt = at;
    }
    period.isAllOld = newNodes == 0;
    periods.add(period);
    fault.nodes().forEach(movedIn::remove);
  }

  /** Until the other nodes have noticed the kill, they send calls to the killed node. */
  void see(AppCensus census) {
    if (killedAt != null
        && noticedAt == null
        && periods.getLast().fault.filter(census::shows).isPresent()) {
      noticedAt = census.at();
    }
  }

  /** A call belongs to the step in which it has ended. */
  void add(AppJournals.Entry entry, HolderEvent event) {
    Period period =
        periods.reversed().stream()
            .filter(it -> it.from.compareTo(entry.at()) <= 0)
            .findFirst()
            .orElse(periods.getFirst());
    if (event.fact() == HolderEvent.Fact.SUCCEEDS) {
      period.calls += event.number();
      return;
    }
    period.calls++;
    Duration began = entry.at().minusMillis(event.number());
    boolean wasUnderWay =
        killedAt != null
            && entry.at().compareTo(killedAt) >= 0
            && (noticedAt == null || began.compareTo(noticedAt) <= 0);
    var failure = new Failure(event.name(), entry.jvm().place(), event.text(), wasUnderWay);
    if (period.failures.containsKey(failure) || listed++ < FAILED_CALLS_MAX) {
      period.failures.merge(
          failure, new Tally(entry.at(), 1), (old, _) -> new Tally(old.first, old.count + 1));
    } else {
      period.unlisted++;
    }
  }

  /** Takes the readings of the running nodes, by their names. */
  void read(Map<String, Reading> readings, Duration at) {
    Period period = periods.getLast();
    if (period.fault.filter(it -> !readings.keySet().containsAll(it.nodes())).isPresent()) {
      period.withoutKilled = readings;
    } else {
      period.readings = readings;
    }
    period.readAt = at;
    readings.forEach(
        (node, reading) -> {
          period.moves += reading.movedIn - movedIn.getOrDefault(node, 0L);
          movedIn.put(node, reading.movedIn);
        });
  }

  boolean hasSeenCalls() {
    return periods.stream().anyMatch(it -> it.calls > 0);
  }

  List<Step> steps() {
    return periods.stream().map(DeployJudge::stepOf).toList();
  }

  private static Step stepOf(Period period) {
    var states = new TreeMap<String, Finding>();
    Set<String> onlyKilled = readOnlyByKilled(period);
    for (Map<String, Reading> readings : List.of(period.withoutKilled, period.readings)) {
      Set<String> byNone = readByNone(readings);
      readings.forEach(
          (node, reading) ->
              reading.unreadable.stream()
                  // Other nodes need not read a state, as long as its worker stays away from them.
                  .filter(
                      it ->
                          it.belongsOn().equals(node)
                              || (it.belongsOn().isEmpty() && byNone.contains(it.worker())))
                  .forEach(it -> states.put(it.worker(), findingOf(it, node, period, onlyKilled))));
    }
    var calls = new ArrayList<Finding>();
    period.failures.forEach(
        (it, tally) -> {
          Excuse excuse =
              onlyKilled.contains(it.name)
                  ? Excuse.ONLY_KILLED_NODE
                  : it.wasUnderWay ? Excuse.UNDER_WAY : Excuse.NONE;
          calls.add(new Finding(it.name, it.caller, it.reason, excuse, tally.first, tally.count));
        });
    return new Step(
        period.fault.map(AppFault::toString).orElse("old build"),
        period.calls,
        calls,
        period.unlisted,
        period.readings.values().stream().mapToInt(Reading::states).max().orElse(0),
        List.copyOf(states.values()),
        period.moves);
  }

  private static Finding findingOf(
      StatePage.Unreadable state, String node, Period period, Set<String> onlyKilled) {
    Excuse excuse =
        onlyKilled.contains(state.worker())
            ? Excuse.ONLY_KILLED_NODE
            : state.lacksType() && period.isAllOld ? Excuse.NEW_TYPE : Excuse.NONE;
    return new Finding(state.worker(), node, state.reason(), excuse, period.readAt, 1);
  }

  /** No node read these states while the killed one was down, and it read them afterwards. */
  private static Set<String> readOnlyByKilled(Period period) {
    Reading killed =
        period.fault.map(it -> period.readings.get(it.nodes().getFirst())).orElse(null);
    if (killed == null) {
      return Set.of();
    }
    Set<String> workers = readByNone(period.withoutKilled);
    killed.unreadable.forEach(it -> workers.remove(it.worker()));
    return workers;
  }

  private static Set<String> readByNone(Map<String, Reading> readings) {
    var refusals = HashMultiset.<String>create();
    readings.values().forEach(node -> node.unreadable.forEach(it -> refusals.add(it.worker())));
    return new HashSet<>(
        Sets.filter(refusals.elementSet(), it -> refusals.count(it) == readings.size()));
  }

  static long count(List<Finding> findings, boolean isExcused) {
    return findings.stream()
        .filter(it -> (it.excuse != Excuse.NONE) == isExcused)
        .mapToLong(Finding::count)
        .sum();
  }
}
