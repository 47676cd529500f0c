package io.roster.junit.application;

import io.roster.core.identity.NodeId;
import io.roster.core.supervisor.ChildInfo;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.RestartLimit;
import io.roster.core.supervisor.Supervisor;
import io.roster.junit.TestCluster;
import io.roster.junit.application.Blueprint.Service;
import io.roster.junit.application.Blueprint.Tree;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Runs a {@link Blueprint} on a test cluster, and applies random faults. */
final class Deployment implements AutoCloseable {

  /** One fault can restart a group many times through links, which is not an error. */
  private static final RestartLimit LIMIT = RestartLimit.of(50, Duration.ofSeconds(1));

  record RunningTree(Tree tree, NodeId node, Supplier<List<ChildInfo>> children) {}

  final TestCluster cluster;
  final List<RunningTree> trees = new ArrayList<>();

  /** Such a node has forgotten the majority list, so its side may get a second majority. */
  boolean hasRestartedInSplit;

  private final Blueprint blueprint;
  private final Journal journal;
  private final RandomGenerator random;
  private final List<List<NodeId>> sides = new ArrayList<>();
  private final Queue<String> stopped = new ArrayDeque<>();

  Deployment(Blueprint blueprint, Journal journal, RandomGenerator random) {
    this.blueprint = blueprint;
    this.journal = journal;
    this.random = random;
    String[] voters = blueprint.voters().toArray(String[]::new);
    NodeModule recorder =
        new NodeModule() {
          @Override
          public void start(RosterNode node) {
            journal.nodes.put(node.id(), node);
          }
        };
    cluster =
        TestCluster.start(
            blueprint.nodes().stream()
                .map(it -> NodeOptions.loopback(it).withQuorum(voters))
                .toList(),
            recorder,
            context -> context.worker(CountingWorker.TYPE));
  }

  void start() {
    change("start", () -> sides.add(new ArrayList<>(ids())));
    blueprint.nodes().forEach(this::startServer);
    for (Tree tree : blueprint.trees()) {
      Blueprint.some(tree.nodes(), tree.nodes().size(), random)
          .forEach(it -> supervise(tree, cluster.node(it)));
    }
  }

  void applyFault() {
    NodeId node = Blueprint.any(ids(), random);
    List<NodeId> side = sideOf(node);
    int kind = random.nextInt(10);
    if (kind < 3 && side.size() > 1) {
      split(side, Blueprint.some(side, random.nextInt(1, side.size()), random));
    } else if (kind < 5 && side.size() > 1) {
      stop(node, kind == 3);
    } else if (kind < 7 && sides.size() > 1) {
      heal();
    } else if (kind < 9 && !stopped.isEmpty()) {
      restart(stopped.remove());
    } else if (kind == 9) {
      crash(Blueprint.any(blueprint.services(), random));
    } else {
      applyFault();
    }
  }

  void heal() {
    change(
        "heal",
        () -> {
          cluster.heal();
          hasRestartedInSplit = false;
          sides.clear();
          sides.add(new ArrayList<>(ids()));
        });
  }

  void restartStopped() {
    while (!stopped.isEmpty()) {
      restart(stopped.remove());
    }
  }

  private void split(List<NodeId> side, List<NodeId> separated) {
    change(
        "split " + separated,
        () -> {
          cluster.split(separated.stream().map(it -> it.name().value()).toArray(String[]::new));
          side.removeAll(separated);
          sides.add(new ArrayList<>(separated));
        });
  }

  private void stop(NodeId node, boolean isKill) {
    String name = node.name().value();
    sideOf(node).remove(node);
    trees.removeIf(it -> it.node.equals(node));
    stopped.add(name);
    if (isKill) {
      change("kill " + name, () -> cluster.kill(name));
    } else {
      change("leave " + name, () -> cluster.leave(name));
    }
  }

  private void restart(String name) {
    hasRestartedInSplit |= sides.size() > 1;
    change("restart " + name, () -> sideOf(ids().getFirst()).add(cluster.addNode(name).id()));
    startServer(name);
    blueprint.trees().stream()
        .filter(it -> it.nodes().contains(name))
        .forEach(it -> supervise(it, cluster.node(name)));
  }

  private void crash(Service service) {
    journal.note("crash " + service.name());
    journal
        .living(service.name())
        .forEach(it -> journal.systemOf(it).send(it, ServiceProcess.Message.CRASH));
    cluster.settle();
  }

  private void change(String what, Runnable change) {
    journal.note(what + " in " + cluster);
    journal.isChanging = true;
    change.run();
    journal.changedTo(sides.stream().map(List::copyOf).toList());
    journal.isChanging = false;
  }

  private void startServer(String name) {
    RosterNode node = cluster.node(name);
    node.system().start(new ServiceProcess(Blueprint.serverOf(name), node, journal));
  }

  private void supervise(Tree tree, RosterNode node) {
    List<ChildSpec> children = tree.services().stream().map(it -> childOf(it, node)).toList();
    if (tree.strategy().isPresent()) {
      var supervisor =
          node.system().start(Supervisor.of(tree.strategy().get(), children).withLimit(LIMIT));
      trees.add(new RunningTree(tree, node.id(), supervisor::children));
    } else {
      var supervisor = node.system().start(DynamicSupervisor.create().withLimit(LIMIT));
      children.forEach(supervisor::startChild);
      trees.add(new RunningTree(tree, node.id(), supervisor::children));
    }
  }

  private ChildSpec childOf(Service service, RosterNode node) {
    return ChildSpec.worker(service.name(), () -> new ServiceProcess(service, node, journal))
        .named(node.names().via(service.name()))
        .standingBy();
  }

  private List<NodeId> ids() {
    return cluster.nodes().stream().map(RosterNode::id).toList();
  }

  private List<NodeId> sideOf(NodeId node) {
    return sides.stream().filter(it -> it.contains(node)).findFirst().orElseThrow();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
