package io.roster.junit;

import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.ServerRef;
import io.roster.net.membership.Member;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.fleet.WorkerView;
import io.roster.worker.RosterModule;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts a cluster on loopback before each test and stops it afterwards. Register it with
 * {@code @RegisterExtension}. Not thread-safe.
 *
 * <p>Methods that change the cluster return when every worker runs on a live node. They fail the
 * test if that takes more than a minute.
 */
public final class TestCluster implements BeforeEachCallback, AfterEachCallback {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final int size;
  private final List<RosterModule> modules;
  private final List<RosterNode> nodes = new ArrayList<>();
  private int started;

  /** A cluster of {@code size} nodes, each with the given modules. */
  public TestCluster(int size, RosterModule... modules) {
    if (size < 1) {
      throw new IllegalArgumentException("expected one node or more, got: " + size);
    }
    this.size = size;
    this.modules = List.of(modules);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws NodeStartException {
    for (int i = 0; i < size; i++) {
      addNode();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    nodes.forEach(RosterNode::crash);
    nodes.clear();
  }

  /** The running nodes, oldest first. */
  public List<RosterNode> nodes() {
    return List.copyOf(nodes);
  }

  public RosterNode addNode() throws NodeStartException {
    var seeds = nodes.stream().map(RosterNode::gossipAddress).toArray(InetSocketAddress[]::new);
    var builder = RosterNode.loopback("n" + ++started, seeds).withoutShutdownHook();
    modules.forEach(builder::module);
    var node = builder.start();
    nodes.add(node);
    awaitStable();
    return node;
  }

  /** Starts a worker of a type that one of the modules registers. */
  public void startWorker(String name, String type, Object args) {
    nodes.getFirst().fleet().start(new ProcessName(name), type, args).orElseThrow();
    awaitStable();
  }

  /** A reference that sends through the oldest node. Get a new one after that node has stopped. */
  public <M> ServerRef<M> ref(String name) {
    return nodes.getFirst().names().ref(name);
  }

  /** The node that runs the owner of a global name. */
  public RosterNode nodeOf(String name) {
    var owner = nodes.getFirst().names().whereis(new ProcessName(name)).map(Pid::node);
    return nodes.stream()
        .filter(node -> owner.equals(Optional.of(node.id())))
        .findAny()
        .orElseThrow(
            () -> new IllegalArgumentException("expected a registered name, got: " + name));
  }

  /**
   * Waits until all stored states are replicated, then stops a node without notifying the others.
   */
  public void crash(RosterNode node) {
    await("replication of all states")
        .atMost(TIMEOUT)
        .until(() -> nodes.stream().allMatch(RosterNode::hasAllCopies));
    node.crash();
    nodes.remove(node);
    awaitStable();
  }

  /** Stops a node gracefully, so that its workers move. */
  public void leave(RosterNode node) {
    node.leave();
    nodes.remove(node);
    awaitStable();
  }

  private void awaitStable() {
    await("all nodes ready and all workers running")
        .atMost(TIMEOUT)
        .until(() -> nodes.stream().allMatch(this::isStable));
  }

  private boolean isStable(RosterNode node) {
    var workers = node.fleet().workers();
    return node.view().readiness().ready()
        && node.membership().members().stream().filter(Member::isUp).count() == nodes.size()
        && workers.equals(nodes.getFirst().fleet().workers())
        && workers.stream().allMatch(this::isRunning);
  }

  private boolean isRunning(WorkerView worker) {
    return nodes.stream()
        .anyMatch(node -> worker.pid().filter(pid -> pid.node().equals(node.id())).isPresent());
  }
}
