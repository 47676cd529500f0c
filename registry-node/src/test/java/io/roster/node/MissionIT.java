package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.server.ServerRef;
import io.roster.node.config.NodeOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The product's main promises on real sockets. A build without a profile runs no other such test.
 */
@Timeout(600)
class MissionIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ProcessName SERVER = new ProcessName("server");
  private static final ProcessName WORKER = new ProcessName("worker");

  private final List<RosterNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.reversed().forEach(RosterNode::crash);
  }

  @Test
  void a_crash_releases_the_names_of_a_node_and_its_workers_continue_elsewhere() throws Exception {
    checkCrash(NodeMode.DEFAULT, NodeOptions.loopback("a"));
  }

  @Test
  @Tag("full")
  void so_it_is_with_voters() throws Exception {
    // The only voter runs no workers, so it is not the node that crashes.
    checkCrash(NodeMode.VOTERS, NodeOptions.loopback("a").withWeight(0));
  }

  private void checkCrash(NodeMode mode, NodeOptions first) throws Exception {
    var a = ready(mode.start(first, new CounterModule()));
    ready(mode.join(a, NodeOptions.loopback("b"), new CounterModule()));
    ready(mode.join(a, NodeOptions.loopback("c"), new CounterModule()));
    a.fleet().start(WORKER, CounterModule.WORKER, new CounterModule.Count(7)).orElseThrow();
    await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(MissionIT::seesWorkerInPlace));
    assertThat(add(a, WORKER, 1)).isEqualTo(8);
    var home = a.names().await(WORKER, TIMEOUT).orElseThrow().node();
    var failing = nodes.stream().filter(it -> it.id().equals(home)).findAny().orElseThrow();
    var server = failing.system().start(new CounterModule.Counter(40)).pid().orElseThrow();
    assertThat(failing.names().register(SERVER, server))
        .isInstanceOf(Registration.Registered.class);
    for (var node : nodes) {
      assertThat(node.names().await(SERVER, TIMEOUT)).contains(server);
      assertThat(add(node, SERVER, 0)).isEqualTo(40);
    }

    failing.crash();
    nodes.remove(failing);

    for (var node : nodes) {
      await().atMost(TIMEOUT).until(() -> node.names().whereis(SERVER).isEmpty());
      await()
          .atMost(TIMEOUT)
          .until(
              () -> node.names().whereis(WORKER).filter(it -> !it.node().equals(home)).isPresent());
      assertThat(add(node, WORKER, 0)).isEqualTo(8);
    }
  }

  private RosterNode ready(RosterNode node) throws Exception {
    nodes.add(node);
    assertThat(node.awaitReady(TIMEOUT)).isTrue();
    return node;
  }

  private static boolean seesWorkerInPlace(RosterNode node) {
    var owner = node.names().whereis(WORKER).map(Pid::nodeName);
    return owner.isPresent()
        && node.fleet().workers().stream().allMatch(it -> it.belongsOn().equals(owner));
  }

  private static long add(RosterNode node, ProcessName name, long amount) {
    return ServerRef.<CounterModule.Message>of(node.system(), new Via(node.names(), name))
        .<Long>call(replyTo -> new CounterModule.Add(amount, replyTo), TIMEOUT)
        .orElseThrow();
  }
}
