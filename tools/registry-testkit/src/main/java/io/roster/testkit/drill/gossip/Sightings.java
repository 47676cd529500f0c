package io.roster.testkit.drill.gossip;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.gossip.Sighting.Kind;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** The membership reports of all nodes. Thread-safe. */
final class Sightings {
  private final Queue<Sighting> all = new ConcurrentLinkedQueue<>();

  void add(int observer, AgentLine line) {
    int subject = NetnsHosts.number(line.word(0));
    var kind = Kind.valueOf(line.verb());
    if (subject != observer || kind == Kind.STALLED) {
      all.add(new Sighting(observer, subject, kind, line.longNumber(1)));
    }
  }

  void removeReportsOf(int observer) {
    all.removeIf(sighting -> sighting.observer() == observer);
  }

  List<Sighting> since(long nanos) {
    return all.stream()
        .filter(sighting -> sighting.atNanos() >= nanos)
        .sorted(Comparator.comparingLong(Sighting::atNanos))
        .toList();
  }

  /** Whether no node came up, went down or was suspected for that long. */
  boolean isStableFor(Duration time) {
    return since(System.nanoTime() - time.toNanos()).stream()
        .allMatch(sighting -> sighting.kind() == Kind.REFUTED || sighting.kind() == Kind.STALLED);
  }

  /** Whether every node sees all others alive and not suspected. */
  boolean allAlive(int nodes) {
    return latest().filter(it -> it.kind() == Kind.UP || it.kind() == Kind.REFUTED).count()
        == nodes * (nodes - 1L);
  }

  /** The number of nodes that see {@code subject} as down. */
  long downCount(int subject) {
    return latest().filter(it -> it.subject() == subject && it.kind() == Kind.DOWN).count();
  }

  private Stream<Sighting> latest() {
    var byPair = new HashMap<List<Integer>, Sighting>();
    since(Long.MIN_VALUE).forEach(it -> byPair.put(List.of(it.observer(), it.subject()), it));
    return byPair.values().stream();
  }
}
