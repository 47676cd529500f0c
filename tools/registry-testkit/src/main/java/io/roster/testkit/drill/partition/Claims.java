package io.roster.testkit.drill.partition;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The state of each claim, derived from a history. */
final class Claims {

  /** Claims that were granted and not released, by name. */
  private final Map<String, List<ObservedClaim>> active = new LinkedHashMap<>();

  private final Map<Integer, String> pids = new HashMap<>();
  private final Map<Integer, Integer> lossCount = new HashMap<>();
  private final Map<Integer, String> exitReasons = new HashMap<>();
  private final Set<Integer> removed = new HashSet<>();
  private final Set<String> removedNames = new LinkedHashSet<>();
  private final Set<String> undecidedNames = new HashSet<>();

  Claims(List<History.Entry> history) {
    history.forEach(entry -> add(entry.event()));
  }

  private void add(Event event) {
    switch (event) {
      case Event.Granted(ObservedClaim claim, String pid) -> {
        pids.put(claim.id(), pid);
        active.computeIfAbsent(claim.name(), name -> new ArrayList<>()).add(claim);
      }
      case Event.Removed(ObservedClaim claim) -> {
        removed.add(claim.id());
        removedNames.add(claim.name());
        active.getOrDefault(claim.name(), new ArrayList<>()).remove(claim);
      }
      case Event.Lost(ObservedClaim claim, String _) ->
          lossCount.merge(claim.id(), 1, Integer::sum);
      case Event.Exited(ObservedClaim claim, String reason) -> exitReasons.put(claim.id(), reason);
      case Event.Undecided(ObservedClaim claim, String _) -> undecidedNames.add(claim.name());
      case Event.Denied _,
          Event.SawDown _,
          Event.SawUp _,
          Event.Cut _,
          Event.Healed _,
          Event.Agreed _ -> {}
    }
  }

  /** The names that should exist, each with its claims at the end of the cut. */
  Map<String, List<ObservedClaim>> active() {
    return Maps.filterValues(active, claims -> !claims.isEmpty());
  }

  /** Released names that no other process holds. */
  Set<String> gone() {
    var gone = new LinkedHashSet<>(removedNames);
    gone.removeAll(active().keySet());
    return gone;
  }

  String pid(ObservedClaim claim) {
    return pids.getOrDefault(claim.id(), "");
  }

  int lossCount(ObservedClaim claim) {
    return lossCount.getOrDefault(claim.id(), 0);
  }

  /** The exit reason of a process that neither lost nor released its name, or an empty string. */
  String unexpectedExit(ObservedClaim claim) {
    return removed.contains(claim.id()) || lossCount(claim) > 0
        ? ""
        : exitReasons.getOrDefault(claim.id(), "");
  }

  Set<String> undecidedNames() {
    return Set.copyOf(undecidedNames);
  }
}
