package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.store.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker whose row is on no reachable node. */
@Timeout(120)
final class LostStateIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final TallyFleet tallies = new TallyFleet();
  private final FleetCluster cluster = tallies.cluster;
  private final Node a = cluster.start("a");
  private final Node b = cluster.start("b");
  private final Node c = cluster.start("c");

  @AfterEach
  void close() {
    tallies.close();
  }

  @Test
  void calls_from_every_node_fail_until_the_worker_is_stopped_and_started() {
    ProcessName name = tallies.startAll(a, 1).getFirst();
    loseWithItsNode(name);

    for (Node node : cluster.nodes()) {
      awaitRefusal(node, name);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(node.fleet.workers())
                      .singleElement()
                      .matches(WorkerView::isStateLost)
                      .matches(worker -> worker.pid().isEmpty()));
    }

    Node node = cluster.nodes().getFirst();
    node.fleet.stop(name);
    await().atMost(TIMEOUT).until(() -> node.names.whereis(name).isEmpty());
    node.fleet.start(name, "tally", "").orElseThrow();
    assertThat(TallyLoad.numbers(node, name)).isEmpty();
  }

  @Test
  void callers_on_a_side_without_the_state_reach_the_worker_when_the_split_is_over() {
    ProcessName name =
        tallies.startAll(a, 20).stream()
            .filter(worker -> home(worker) != c)
            .findFirst()
            .orElseThrow();
    cluster.delays = (node, _) -> node == c;
    cluster.cut(c);
    cluster.lose(c, ShardId.declared(name));
    cluster.delays = (_, _) -> false;

    // Calls from c reach the worker until c detects the split.
    await()
        .atMost(TIMEOUT)
        .until(() -> c.names.whereis(name).filter(pid -> !pid.node().equals(c.id)).isEmpty());
    awaitRefusal(c, name);
    assertThat(add(a, name, 7)).isEqualTo(new CallResult.Replied<>(1));
    cluster.heal();

    await().atMost(TIMEOUT).until(() -> add(c, name, 8), new CallResult.Replied<>(2)::equals);
    await().atMost(TIMEOUT).until(() -> c.fleet.workers().stream().noneMatch(w -> w.isStateLost()));
  }

  @Test
  void another_node_refuses_the_calls_after_a_drain() {
    ProcessName name = tallies.startAll(a, 1).getFirst();
    loseWithItsNode(name);
    awaitRefusal(cluster.nodes().getFirst(), name);
    await().atMost(TIMEOUT).until(() -> cluster.nodes().getFirst().names.whereis(name).isPresent());
    Node first = home(name);

    DrainReport report = first.fleet.drain().orTimeout(20, TimeUnit.SECONDS).join();

    assertThat(report).isEqualTo(new DrainReport(1, 0));
    Node last = cluster.nodes().stream().filter(node -> node != first).findFirst().orElseThrow();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> last.names.whereis(name).filter(pid -> pid.node().equals(last.id)).isPresent());
    awaitRefusal(last, name);
  }

  @Test
  void a_running_worker_stores_its_lost_state_again() {
    ProcessName name = tallies.startAll(a, 1).getFirst();
    Node home = home(name);
    assertThat(add(a, name, 7)).isEqualTo(new CallResult.Replied<>(1));
    // A node can restore the declaration once a survey has shown it.
    for (Node node : cluster.nodes()) {
      await()
          .atMost(TIMEOUT)
          .until(() -> node.fleet.admin().memoryStatus().orElseThrow().bytes() > 0);
    }

    cluster.lose(home, ShardId.declared(name));
    assertThat(add(a, name, 8)).isEqualTo(new CallResult.Replied<>(2));
    cluster.kill(home);

    Node survivor = cluster.nodes().getFirst();
    await()
        .atMost(TIMEOUT)
        .until(() -> add(survivor, name, 9), new CallResult.Replied<>(3)::equals);
  }

  private void loseWithItsNode(ProcessName name) {
    Node home = home(name);
    cluster.delays = (_, _) -> true; // or the worker could restore its row
    cluster.lose(home, ShardId.declared(name));
    cluster.kill(home);
    cluster.delays = (_, _) -> false;
  }

  private Node home(ProcessName name) {
    Optional<Pid> pid = cluster.nodes().getFirst().names.whereis(name);
    return List.of(a, b, c).stream()
        .filter(node -> pid.map(Pid::node).equals(Optional.of(node.id)))
        .findFirst()
        .orElseThrow();
  }

  private static void awaitRefusal(Node node, ProcessName name) {
    var reason = new ExitReason.StateUnreachable(name);
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                add(node, name, 1)
                        instanceof
                        CallResult.Failed<Integer>(CallFailure.ServerDown(var _, var why))
                    && why.equals(reason));
  }

  private static CallResult<Integer> add(Node node, ProcessName name, long number) {
    return TallyLoad.server(node, name)
        .call(replyTo -> new Tally.Add(number, replyTo), Duration.ofSeconds(10));
  }
}
