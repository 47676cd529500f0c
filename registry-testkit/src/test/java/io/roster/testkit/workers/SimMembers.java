package io.roster.testkit.workers;

import io.roster.core.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Models gossip and the store's membership. Both react with a delay; a returning node is up before
 * it rejoins the store.
 */
final class SimMembers {

  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final long DOWN_NANOS = 1_500_000_000;
  private static final long UP_NANOS = 400_000_000;
  private static final int JOIN_MILLIS_MAX = 3_000;

  /** A node that has resumed or started serves alone only after this time. */
  private static final long ALONE_NANOS = 3_000_000_000L;

  /** Shorter than in a real node, so that some merges come later. */
  private static final long GRACE_NANOS = 2_000_000_000L;

  private final WorkersSim cluster;
  private final RandomGenerator random;

  /** How long two nodes are up for each other before they share a store. */
  private final long joinNanos;

  private final Map<Pair, State> pairs = new HashMap<>();

  /** When each group last was a majority. */
  private final Map<List<NodeId>, Long> majorityNanos = new HashMap<>();

  private record Pair(NodeId one, NodeId other) {
    static Pair of(NodeId one, NodeId other) {
      return one.compareTo(other) < 0 ? new Pair(one, other) : new Pair(other, one);
    }
  }

  /** Whether two nodes consider each other up, since when, and since when that is wrong. */
  private record State(boolean isUp, long sinceNanos, long wrongSinceNanos) {
    State wrongSince(long nanos) {
      return new State(isUp, sinceNanos, nanos);
    }
  }

  SimMembers(WorkersSim cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation().fork();
    this.joinNanos = 1_000_000L * random.nextInt(JOIN_MILLIS_MAX);
  }

  void begin() {
    for (SimHost one : cluster.hosts()) {
      for (SimHost other : cluster.hosts()) {
        pairs.put(Pair.of(one.id(), other.id()), new State(true, -joinNanos, Long.MAX_VALUE));
      }
    }
    tell();
    tick();
  }

  private void tick() {
    boolean isChanged = false;
    List<SimHost> hosts = cluster.hosts();
    for (int i = 0; i < hosts.size(); i++) {
      for (int j = 0; j < i; j++) {
        isChanged |= tick(hosts.get(i).id(), hosts.get(j).id());
      }
    }
    if (isChanged) {
      tell();
    }
    cluster.records().regroup(groups());
    cluster.simulation().after(INTERVAL, this::tick);
  }

  private boolean tick(NodeId one, NodeId other) {
    long now = cluster.simulation().nowNanos();
    var pair = Pair.of(one, other);
    State known = pairs.computeIfAbsent(pair, _ -> new State(false, now, Long.MAX_VALUE));
    boolean isUp = cluster.reaches(one, other);
    if (isUp == known.isUp()) {
      pairs.put(pair, known.wrongSince(Long.MAX_VALUE));
    } else if (known.wrongSinceNanos() == Long.MAX_VALUE) {
      pairs.put(pair, known.wrongSince(now));
    } else if (now - Math.max(known.wrongSinceNanos(), resumedNanos(pair))
        >= (isUp ? UP_NANOS : DOWN_NANOS)) {
      pairs.put(pair, new State(isUp, now, Long.MAX_VALUE));
      return true;
    }
    return false;
  }

  /** The last time that either node resumed. Short pauses do not add up. */
  private long resumedNanos(Pair pair) {
    return cluster.hosts().stream()
        .filter(host -> host.id().equals(pair.one()) || host.id().equals(pair.other()))
        .mapToLong(host -> host.scheduler().resumedNanos())
        .max()
        .orElse(0);
  }

  private boolean isUp(NodeId one, NodeId other) {
    State state = pairs.get(Pair.of(one, other));
    return state != null && state.isUp();
  }

  private boolean shareStore(NodeId one, NodeId other) {
    State state = pairs.get(Pair.of(one, other));
    return state != null
        && state.isUp()
        && cluster.simulation().nowNanos() - state.sinceNanos() >= joinNanos;
  }

  private void tell() {
    for (SimHost host : cluster.hosts()) {
      var up = new TreeSet<NodeId>();
      for (SimHost other : cluster.hosts()) {
        if (host != other && isUp(host.id(), other.id())) {
          up.add(other.id());
        }
      }
      var delay = Duration.ofMillis(random.nextInt(200));
      cluster.simulation().after(delay, () -> host.scheduler().execute(() -> host.members(up)));
    }
  }

  /** Partitions the nodes into the largest groups that share a store. */
  private List<SimRecords.Group> groups() {
    var left = new ArrayList<>(cluster.hosts());
    var groups = new ArrayList<SimRecords.Group>();
    while (!left.isEmpty()) {
      List<SimHost> largest = List.of();
      for (SimHost first : left) {
        List<SimHost> found = around(first, left);
        largest = found.size() > largest.size() ? found : largest;
      }
      left.removeAll(largest);
      List<NodeId> members = largest.stream().map(SimHost::id).toList();
      boolean isMajority = isMajority(largest);
      groups.add(new SimRecords.Group(members, isMajority, isMajority || isSplitEnding(members)));
      if (isMajority) {
        majorityNanos.put(members, cluster.simulation().nowNanos());
      }
    }
    return groups;
  }

  private List<SimHost> around(SimHost first, List<SimHost> from) {
    var found = new ArrayList<SimHost>(List.of(first));
    for (SimHost other : from) {
      if (!found.contains(other)
          && found.stream().allMatch(member -> shareStore(member.id(), other.id()))) {
        found.add(other);
      }
    }
    return found;
  }

  /** The group has stored on its own, and the nodes that it had declared dead have returned. */
  private boolean isSplitEnding(List<NodeId> members) {
    Long last = majorityNanos.get(members);
    return last != null
        && cluster.simulation().nowNanos() - last < GRACE_NANOS
        && cluster.hosts().stream()
            .filter(host -> members.contains(host.id()))
            .noneMatch(
                host -> host.scheduler().isPaused() || host.scheduler().resumedNanos() > last);
  }

  /** A group without a majority of the nodes that are up may have been expelled. */
  private boolean isMajority(List<SimHost> members) {
    long missing =
        cluster.hosts().stream()
            .filter(other -> !members.contains(other))
            .filter(other -> members.stream().anyMatch(host -> isUp(host.id(), other.id())))
            .count();
    long now = cluster.simulation().nowNanos();
    boolean wasPaused =
        members.stream()
            .map(SimHost::scheduler)
            .allMatch(host -> host.isPaused() || now - host.resumedNanos() < ALONE_NANOS);
    return members.size() > missing && !(wasPaused && members.size() < cluster.hosts().size());
  }
}
