package io.roster.testkit.drill.partition;

import io.roster.testkit.drill.Split;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A synchronous in-memory cluster. At the heal, the lowest claim id wins unless a fault is
 * injected.
 */
final class FakeDrillCluster implements DrillCluster {

  enum Fault {
    NONE,
    NO_HEAL,
    LOSERS_NOT_NOTIFIED,
    LOSERS_LIVE_ON,
    BOTH_KILLED,
    REMOVED_COMES_BACK,
    GRANTS_TWICE
  }

  private final Split split;
  private final History history;
  private final Fault fault;
  private final Set<ObservedClaim> holders = new HashSet<>();
  private final Set<String> removed = new HashSet<>();
  private boolean cut;
  private boolean unhealed;

  FakeDrillCluster(Split split, History history, Fault fault) {
    this.split = split;
    this.history = history;
    this.fault = fault;
  }

  @Override
  public void awaitWhole(Duration within) {}

  @Override
  public void claim(ObservedClaim claim) {
    var owner = visible(claim.node()).get(claim.name());
    if (owner == null || fault == Fault.GRANTS_TWICE) {
      holders.add(claim);
      history.add(new Event.Granted(claim, pid(claim)));
    } else {
      history.add(new Event.Denied(claim, pid(owner)));
    }
  }

  @Override
  public void remove(ObservedClaim claim) {
    holders.remove(claim);
    removed.add(claim.name());
    history.add(new Event.Removed(claim));
  }

  @Override
  public Map<Integer, Map<String, String>> replicas() {
    var replicas = new TreeMap<Integer, Map<String, String>>();
    for (int node = 1; node <= split.nodes(); node++) {
      var replica = new HashMap<String, String>();
      visible(node).forEach((name, claim) -> replica.put(name, pid(claim)));
      if (fault == Fault.REMOVED_COMES_BACK && !cut) {
        removed.forEach(name -> replica.put(name, "zombie"));
      }
      replicas.put(node, replica);
    }
    return replicas;
  }

  @Override
  public Set<Integer> alive() {
    var alive = new HashSet<Integer>();
    holders.forEach(claim -> alive.add(claim.id()));
    return alive;
  }

  @Override
  public void split(Split sides) {
    cut = true;
    everyPairAcross(Event.SawDown::new);
  }

  @Override
  public void heal() {
    cut = false;
    if (fault == Fault.NO_HEAL) {
      unhealed = true;
      return;
    }
    everyPairAcross(Event.SawUp::new);
    var winners = new LinkedHashMap<String, ObservedClaim>();
    holders.forEach(claim -> winners.merge(claim.name(), claim, (a, b) -> a.id() < b.id() ? a : b));
    for (var claim : List.copyOf(holders)) {
      var winner = winners.get(claim.name());
      if (!claim.equals(winner)) {
        lose(claim, String.valueOf(winner));
      } else if (fault == Fault.BOTH_KILLED && claim.name().startsWith("contested")) {
        lose(claim, "nobody");
      }
    }
  }

  @Override
  public void close() {}

  private void lose(ObservedClaim claim, String winner) {
    if (fault != Fault.LOSERS_LIVE_ON) {
      holders.remove(claim);
    }
    if (fault != Fault.LOSERS_NOT_NOTIFIED) {
      history.add(new Event.Lost(claim, winner));
    }
  }

  private Map<String, ObservedClaim> visible(int node) {
    var table = new HashMap<String, ObservedClaim>();
    for (var claim : holders) {
      if (!(cut || unhealed) || split.sideOf(claim.node()) == split.sideOf(node)) {
        table.merge(claim.name(), claim, (a, b) -> a.id() < b.id() ? a : b);
      }
    }
    return table;
  }

  private void everyPairAcross(java.util.function.BiFunction<Integer, Integer, Event> event) {
    for (int a = 1; a <= split.nodes(); a++) {
      for (int b = 1; b <= split.nodes(); b++) {
        if (split.sideOf(a) != split.sideOf(b)) {
          history.add(event.apply(a, b));
        }
      }
    }
  }

  private static String pid(ObservedClaim claim) {
    return "p" + claim.id();
  }
}
