package io.roster.junit.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildInfo;
import io.roster.junit.application.Blueprint.Service;
import io.roster.junit.application.Blueprint.Tree;
import io.roster.node.RosterNode;
import io.roster.node.names.claim.Claim;
import io.roster.node.quorum.internal.Majority;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;

/** What must hold for any {@link Blueprint}. */
record ApplicationRules(Blueprint blueprint, Deployment deployment, Journal journal) {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Moves the clock until each side runs what it should. */
  void awaitRecovery(List<List<NodeId>> listsBefore) {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              deployment.cluster.advance(Duration.ofSeconds(1));
              checkMajority(listsBefore);
              journal.sides().forEach(this::checkSingletons);
              deployment.trees.forEach(ApplicationRules::checkNoChildIsDown);
            });
  }

  /** The members of the majority list of each side that has a majority. None with voters. */
  List<List<NodeId>> majorityLists() {
    List<NodeId> running = deployment.cluster.nodes().stream().map(RosterNode::id).toList();
    return running.stream()
        .map(this::majorityOf)
        .filter(it -> it.hasList() && it.isHeld())
        .map(Majority::list)
        .distinct()
        .map(list -> running.stream().filter(it -> list.contains(it.name())).toList())
        .toList();
  }

  /** Without voters, the side with all nodes or most of the list has the majority, and no other. */
  private void checkMajority(List<List<NodeId>> listsBefore) {
    if (!blueprint.voters().isEmpty()) {
      return;
    }
    for (List<NodeId> side : journal.sides()) {
      boolean must =
          side.size() == blueprint.nodes().size()
              || listsBefore.stream()
                  .anyMatch(it -> 2 * it.stream().filter(side::contains).count() > it.size());
      assertThat(side.stream().map(it -> majorityOf(it).isHeld()))
          .as("which of %s have the majority, after the lists %s", side, listsBefore)
          .containsOnly(must || hasMajority(side));
    }
    if (!deployment.hasRestartedInSplit) {
      assertThat(journal.sides().stream().filter(this::hasMajority))
          .as("the sides with a majority")
          .hasSizeLessThan(2);
    }
  }

  /** With voters, every side that runs a service has it. */
  private boolean hasMajority(List<NodeId> side) {
    return !blueprint.voters().isEmpty() || majorityOf(side.getFirst()).isHeld();
  }

  private Majority majorityOf(NodeId node) {
    return Majority.of(deployment.cluster.node(node.name().value()).system());
  }

  private void checkSingletons(List<NodeId> side) {
    List<String> nodes = side.stream().map(it -> it.name().value()).toList();
    for (Tree tree : blueprint.trees()) {
      boolean runs = blueprint.mayOwn(nodes) && !Collections.disjoint(nodes, tree.nodes());
      for (Service service : tree.services()) {
        var running =
            journal.living(service.name()).stream().filter(it -> side.contains(it.node())).toList();
        assertThat(running)
            .as("the processes of %s on %s", service.name(), nodes)
            .hasSize(runs ? 1 : 0);
        List<String> owned = service.owned(hasMajority(side));
        running.forEach(pid -> nodes.forEach(node -> checkClaims(service, owned, pid, node)));
      }
    }
  }

  private void checkClaims(Service service, List<String> owned, Pid pid, String nodeName) {
    RosterNode node = deployment.cluster.node(nodeName);
    var owners = new HashMap<String, String>();
    node.names().names().forEach((name, owner) -> owners.put(name.value(), owner.toString()));
    node.locks().list().forEach(it -> owners.put(Claim.LOCK_PREFIX + it.name(), it.owner()));
    owners.keySet().removeIf(it -> !service.wants(it));
    assertThat(owners)
        .as("%s knows %s of %s %s", nodeName, owners, service.name(), pid)
        .containsOnlyKeys(owned)
        .allSatisfy((_, owner) -> assertThat(owner).isEqualTo(pid.toString()));
  }

  /** A standby on another node would hide such a child until the next fault. */
  private static void checkNoChildIsDown(Deployment.RunningTree running) {
    assertThat(running.children().get())
        .as("the children on %s", running.node())
        .hasSameSizeAs(running.tree().services())
        .allMatch(
            it ->
                it.status() == ChildInfo.Status.RUNNING
                    || it.status() == ChildInfo.Status.STANDING_BY);
  }

  /** A standby would hide this loss too. Only locks may stop all the rivals of a heal. */
  void checkConflictsLeftAnOwner(List<Journal.Instance> before) {
    for (Service service : blueprint.services()) {
      var rivals = before.stream().filter(it -> it.service().equals(service)).toList();
      var lost = rivals.stream().flatMap(it -> lostClaim(it).stream()).toList();
      if (lost.size() == rivals.size()) {
        assertThat(lost)
            .as("conflicts have stopped every %s", service.name())
            .allMatch(Claim::isLock);
      }
    }
  }

  private Optional<ProcessName> lostClaim(Journal.Instance instance) {
    return journal.exits.get(instance.pid()) instanceof ExitReason.NameConflict(var name, _)
            && instance.service().wants(name.value())
        ? Optional.of(name)
        : Optional.empty();
  }

  void checkMonitors() {
    for (var report = journal.reports.poll(); report != null; report = journal.reports.poll()) {
      Journal.Monitor monitor = report.monitor();
      assertThat(
              journal.isAlive(monitor.target())
                  && journal.wereConnectedSince(
                      monitor.since(), monitor.watcher(), monitor.target()))
          .as("a connected, living process was reported as gone: %s", report)
          .isFalse();
    }
  }

  /** All nodes of a side reach the same state of each worker. */
  void checkWorkers() {
    for (List<NodeId> side : journal.sides()) {
      List<String> nodes = side.stream().map(it -> it.name().value()).toList();
      if (blueprint.mayOwn(nodes)) {
        for (String id : Blueprint.WORKERS) {
          var counts = nodes.stream().map(it -> count(it, id)).toList();
          assertThat(counts)
              .as("the counts of %s on %s", id, nodes)
              .isSorted()
              .doesNotHaveDuplicates();
        }
      }
    }
  }

  private int count(String node, String id) {
    return deployment
        .cluster
        .node(node)
        .worker(CountingWorker.TYPE, id)
        .call(CountingWorker.Count::new, TIMEOUT)
        .orElseThrow();
  }
}
