package io.roster.junit;

import static io.roster.junit.Owners.kill;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.net.membership.MemberEvent;
import io.roster.node.RosterNode;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Keeps a cluster of three nodes for each mode, because its start takes longer than most tests. A
 * cluster serves the next test only if its members have not changed. Not thread-safe.
 */
final class ReusedClusters implements AutoCloseable {

  private record Kept(TestCluster cluster, Set<Pid> processes, Queue<MemberEvent> changes) {}

  private final Map<Mode, Kept> kept = new EnumMap<>(Mode.class);

  /** A cluster without names. Call {@link #giveBack} after the test. */
  TestCluster take(Mode mode) {
    return kept.computeIfAbsent(mode, ReusedClusters::start).cluster;
  }

  private static Kept start(Mode mode) {
    TestCluster cluster = mode.start(3);
    var processes = new HashSet<Pid>();
    var changes = new ConcurrentLinkedQueue<MemberEvent>();
    cluster.nodes().forEach(node -> node.membership().subscribe(changes::add));
    cluster.settle();
    changes.clear();
    cluster.nodes().forEach(node -> processes.addAll(node.system().processes()));
    return new Kept(cluster, processes, changes);
  }

  /** Ends the processes of the test, and waits until their names are free. */
  void giveBack(Mode mode) {
    Kept used = requireNonNull(kept.remove(mode));
    try {
      List<RosterNode> nodes = used.cluster.nodes();
      if (used.changes.isEmpty() && nodes.stream().allMatch(it -> runsAll(it, used.processes))) {
        for (RosterNode node : nodes) {
          node.system().processes().stream()
              .filter(pid -> !used.processes.contains(pid))
              .forEach(pid -> kill(node, pid));
        }
        used.cluster.settle();
        nodes.forEach(it -> assertThat(it.names().names()).isEmpty());
        kept.put(mode, used);
      }
    } finally {
      if (!kept.containsKey(mode)) {
        used.cluster.close();
      }
    }
  }

  /** False after a part of the node has crashed. */
  private static boolean runsAll(RosterNode node, Set<Pid> processes) {
    return processes.stream()
        .filter(it -> it.node().equals(node.id()))
        .allMatch(node.system()::isAlive);
  }

  @Override
  public void close() {
    kept.values().forEach(it -> it.cluster.close());
  }
}
