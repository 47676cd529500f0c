package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import io.roster.node.admin.NodeView;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.node.fleet.WorkerStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills or pauses the JVM that runs a worker. */
@Timeout(180)
@Tag("slow")
class WorkerSurvivalIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private Preset preset = Preset.LOOPBACK;

  @Test
  void acknowledged_state_survives_a_killed_node() throws Exception {
    try (var a = start("a");
        var b = start("b", a);
        var failing = app(a)) {
      List<ProcessName> workers = startWorkers(a, failing);

      failing.signal("KILL");

      awaitOwners(b, workers, "a", "b");
      assertThat(workers).allSatisfy(name -> assertThat(add(b, name, 1)).isEqualTo(replied(9)));
    }
  }

  @Test
  void a_paused_node_does_not_override_replacement_workers() throws Exception {
    preset = Preset.LAN;
    try (var a = start("a");
        var b = start("b", a);
        var failing = app(a)) {
      List<ProcessName> workers = startWorkers(a, failing);

      failing.signal("STOP");
      awaitOwners(b, workers, "a", "b");
      assertThat(workers).allSatisfy(name -> assertThat(add(b, name, 1)).isEqualTo(replied(9)));
      failing.signal("CONT");

      await().atMost(TIMEOUT).until(() -> up(a) == 3 && up(b) == 3);
      for (int i = 0; i < 20; i++) {
        for (ProcessName name : workers) {
          assertThat(add(a, name, 1)).isEqualTo(replied(10 + i));
        }
      }
    }
  }

  @Test
  void a_worker_that_is_stopped_and_started_again_has_its_new_arguments() throws Exception {
    try (var a = start("a");
        var b = start("b", a)) {
      assertThat(a.awaitReady(TIMEOUT) && b.awaitReady(TIMEOUT)).isTrue();
      var names = IntStream.range(0, 12).mapToObj(i -> new ProcessName("worker-" + i)).toList();
      for (ProcessName name : names) {
        a.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(1)).orElseThrow();
      }

      for (ProcessName name : names) {
        assertThat(a.fleet().stop(name)).isTrue();
        assertThat(a.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(100)))
            .isInstanceOf(WorkerStart.Started.class);
        assertThat(add(a, name, 1)).isEqualTo(replied(101));
      }
    }
  }

  private RosterNode start(String name, RosterNode... seeds) throws NodeStartException {
    var addresses =
        List.of(seeds).stream()
            .map(seed -> HostPort.of(seed.gossipAddress()))
            .toArray(HostPort[]::new);
    return RosterNode.builder(
            NodeOptions.loopback(name, addresses).withStore("memory").withPreset(preset))
        .module(new CounterModule())
        .start();
  }

  private NodeJvm app(RosterNode seed) throws Exception {
    var address = HostPort.of(seed.gossipAddress()).toString();
    return NodeJvm.start(folder, EmbeddingApp.class, address, "failing");
  }

  /** Starts counters at 7 and adds 1. Returns those on the node that will fail. */
  private static List<ProcessName> startWorkers(RosterNode node, NodeJvm failing)
      throws InterruptedException {
    failing.ready();
    var names = IntStream.range(0, 30).mapToObj(i -> new ProcessName("worker-" + i)).toList();
    for (ProcessName name : names) {
      node.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(7)).orElseThrow();
      assertThat(node.names().await(name, TIMEOUT)).isPresent();
      assertThat(add(node, name, 1)).isEqualTo(replied(8));
    }
    // A worker that has started before the ring had all nodes moves a second later.
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                names.stream().anyMatch(name -> isOwner(node, name, "failing"))
                    && node.fleet().workers().stream()
                        .allMatch(it -> it.pid().map(Pid::nodeName).equals(it.belongsOn())));
    return names.stream().filter(name -> isOwner(node, name, "failing")).toList();
  }

  private static void awaitOwners(RosterNode asked, List<ProcessName> workers, String... nodes) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                workers.stream()
                    .allMatch(
                        name -> List.of(nodes).stream().anyMatch(n -> isOwner(asked, name, n))));
  }

  private static boolean isOwner(RosterNode asked, ProcessName name, String node) {
    return asked.names().whereis(name).filter(p -> p.nodeName().value().equals(node)).isPresent();
  }

  private static long up(RosterNode node) {
    return node.view().members().members().stream().filter(NodeView.MemberRow::isUp).count();
  }

  private static CallResult<Long> add(RosterNode node, ProcessName name, long amount) {
    return ServerRef.<CounterModule.Message>of(node.system(), new Via(node.names(), name))
        .call(replyTo -> new CounterModule.Add(amount, replyTo), TIMEOUT);
  }

  private static CallResult<Long> replied(long value) {
    return new CallResult.Replied<>(value);
  }
}
