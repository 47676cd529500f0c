package io.roster.testkit.drill.quorum;

import io.roster.testkit.contest.Observation;
import io.roster.testkit.contest.Observation.Ownership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the nodes have reported, and the stages that have ended. Thread-safe. */
final class QuorumHistory {

  private record Key(int node, int id) {}

  private final Map<Key, Ownership> ownerships = new HashMap<>();
  private final List<Observation.Request> requests = new ArrayList<>();
  private final List<Observation.Stall> stalls = new ArrayList<>();
  private final List<Stage> stages = new ArrayList<>();

  /** A later report of an ownership replaces the earlier one. */
  synchronized void add(Observation seen) {
    switch (seen) {
      case Ownership owned -> ownerships.put(new Key(owned.node(), owned.id()), owned);
      case Observation.Request request -> requests.add(request);
      case Observation.Stall stall -> stalls.add(stall);
    }
  }

  synchronized void add(Stage stage) {
    stages.add(stage);
  }

  /** Sorted by their start. */
  synchronized List<Ownership> ownerships() {
    return ownerships.values().stream().sorted(Comparator.comparingLong(Ownership::from)).toList();
  }

  synchronized List<Observation.Request> requests() {
    return List.copyOf(requests);
  }

  synchronized List<Observation.Stall> stalls() {
    return List.copyOf(stalls);
  }

  synchronized List<Stage> stages() {
    return List.copyOf(stages);
  }

  Optional<Stage> stage(Stage.Kind kind) {
    return stages().stream().filter(stage -> stage.kind() == kind).findFirst();
  }
}
