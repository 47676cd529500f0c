package io.roster.node.cli.internal.launch;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.node.admin.internal.probe.NodeChoices;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.launch.ClusterLayout.Node;
import io.roster.node.cli.internal.network.RelayNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;

/** Starts the nodes of {@code roster cluster}, applies faults, and restarts nodes that exit. */
final class ClusterRunner {

  private static final int PROGRESS_SECONDS = 10;
  private static final Duration READY_POLL = Duration.ofMillis(200);

  /** A higher exit code means that a signal has ended the process. */
  private static final int SIGNALED = 128;

  interface Starter {
    ChildNode start(Node node) throws IOException;
  }

  /** {@code sides} has the nodes that run and are not paused. */
  record Shape(List<List<String>> sides, Set<String> paused) {}

  private sealed interface Event {}

  private record Restart(Node node, ChildNode former) implements Event {}

  private record Ready(Node node, ChildNode child) implements Event {}

  private record Exited(Node node, ChildNode child) implements Event {}

  private record Refused(String reason) implements Event {}

  private record Stop() implements Event {}

  private final ClusterLayout layout;
  private final RelayNetwork network;
  private final List<Node> nodes;
  private final Starter starter;
  private final Duration restartAfter;
  private final ClusterOutput output;

  /** Holds at most three events for each start of a node, and the stop. */
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

  // Guarded by this.
  private final Map<Node, ChildNode> running = new HashMap<>();
  private final Set<Node> ready = new HashSet<>();
  private final Map<Node, ChildNode> exited = new HashMap<>();
  private final Map<String, Closeable> pauses = new HashMap<>();
  private List<List<String>> sides;
  private volatile boolean hasFormed;
  private boolean isStopped;
  private Optional<NodeChoices> choices = Optional.empty();

  /** With a {@code restartAfter} of zero, a node that has exited stays down. */
  ClusterRunner(
      ClusterLayout layout,
      Starter starter,
      RelayNetwork network,
      Duration restartAfter,
      ClusterOutput output) {
    this.layout = layout;
    this.network = network;
    this.nodes = layout.nodes();
    this.sides = List.of(layout.names());
    this.starter = starter;
    this.restartAfter = restartAfter;
    this.output = output;
  }

  /** Blocks until {@link #stop}, or fails if a node cannot start. No node runs afterwards. */
  void run(Runnable onFormed) throws IOException, InterruptedException {
    try {
      for (Node node : nodes) {
        start(node);
      }
      while (true) {
        switch (events.poll(PROGRESS_SECONDS, SECONDS)) {
          case null -> showProgress();
          case Restart(Node node, ChildNode former) -> restart(node, former);
          case Ready(Node node, ChildNode child) -> onReady(node, child, onFormed);
          case Exited(Node node, ChildNode child) -> onExit(node, child);
          case Refused(String reason) -> throw CommandFailure.failed(reason);
          case Stop() -> {
            return;
          }
        }
      }
    } finally {
      killAll();
    }
  }

  /** No node would remain to take over from one that leaves gracefully. */
  private synchronized void killAll() {
    isStopped = true;
    running.values().forEach(ChildNode::kill);
  }

  /** Without this call, the first ready node tells what its application has chosen. */
  synchronized void choose(NodeChoices known) {
    choices = Optional.of(known);
    output.chosen(known);
  }

  synchronized boolean hasVoters() {
    return choices.filter(NodeChoices::hasVoters).isPresent();
  }

  synchronized Shape shape() {
    Predicate<String> isActive =
        it -> running.containsKey(layout.node(it)) && !pauses.containsKey(it);
    return new Shape(
        sides.stream()
            .map(side -> side.stream().filter(isActive).toList())
            .filter(side -> !side.isEmpty())
            .toList(),
        Set.copyOf(pauses.keySet()));
  }

  /** Throws {@link CommandFailure} if the fault does not fit the state of the nodes. */
  synchronized void apply(ClusterFault fault) throws IOException {
    require(hasFormed && !isStopped, "a cluster that is ready, got: one that starts or stops");
    switch (fault) {
      case ClusterFault.Split split -> {
        sides = split.sides();
        network.split(sides);
      }
      case ClusterFault.Heal() -> {
        sides = List.of(layout.names());
        network.heal();
      }
      case ClusterFault.Kill(String name) -> {
        ChildNode child = child(name);
        child.kill();
        onExit(layout.node(name), child);
      }
      case ClusterFault.Pause(String name) -> {
        require(!pauses.containsKey(name), "a running node, got: " + name + ", which is paused");
        pauses.put(name, child(name).pause());
      }
      case ClusterFault.Resume(String name) -> {
        if (running.containsKey(layout.node(name))) {
          require(
              pauses.containsKey(name),
              "a node that is paused or down, got: " + name + ", which runs");
          endPause(name);
        } else {
          start(layout.node(name));
        }
      }
    }
  }

  private ChildNode child(String name) {
    ChildNode child = running.get(layout.node(name));
    if (child == null) {
      throw CommandFailure.failed("expected a running node, got: " + name + ", which is down");
    }
    return child;
  }

  private static void require(boolean condition, String expected) {
    if (!condition) {
      throw CommandFailure.failed("expected " + expected);
    }
  }

  private void endPause(String name) throws IOException {
    Closeable pause = pauses.remove(name);
    if (pause != null) {
      pause.close();
    }
  }

  /** Thread-safe. */
  void stop() {
    events.add(new Stop());
  }

  private synchronized void showProgress() {
    List<String> waiting =
        nodes.stream()
            .filter(node -> running.containsKey(node) && !ready.contains(node))
            .map(Node::name)
            .toList();
    if (!waiting.isEmpty()) {
      String hint = hasFormed ? "; if this lasts, run roster doctor" : "";
      output.note("waiting for " + String.join(", ", waiting) + hint);
    }
  }

  private synchronized void restart(Node node, ChildNode former) throws IOException {
    if (former.equals(exited.get(node))) {
      start(node);
    }
  }

  private synchronized void start(Node node) throws IOException {
    exited.remove(node);
    ChildNode child = starter.start(node);
    running.put(node, child);
    output.started(node, child.process().pid());
    Thread reader =
        Thread.ofPlatform().daemon().name("output@" + node.name()).start(() -> follow(node, child));
    var _ =
        child
            .process()
            .onExit()
            .thenRun(
                () -> {
                  // A JVM that cannot start says why on standard output.
                  Uninterruptibles.joinUninterruptibly(reader, Duration.ofSeconds(2));
                  events.add(new Exited(node, child));
                });
  }

  private void follow(Node node, ChildNode child) {
    Runnable onReady = () -> events.add(new Ready(node, child));
    if (child.group().isEmpty()) {
      child.follow(onReady, line -> output.note(node.name() + ": " + line));
      return;
    }
    var probe = ProbeReader.of(node, child, hasFormed);
    try {
      while (!child.process().waitFor(READY_POLL)) {
        if (probe.read().filter(it -> it.obstacle().isEmpty()).isPresent()) {
          onReady.run();
          return;
        }
      }
    } catch (IllegalStateException | InterruptedException e) {
      events.add(new Refused(String.valueOf(e.getMessage())));
    }
  }

  private synchronized void onReady(Node node, ChildNode child, Runnable onFormed)
      throws IOException {
    if (!child.equals(running.get(node))) {
      return; // its exit was seen first
    }
    if (choices.isEmpty()) {
      choose(NodeChoices.readBeside(child.log()));
    }
    ready.add(node);
    output.ready(node);
    if (!hasFormed && ready.size() == nodes.size()) {
      hasFormed = true;
      onFormed.run();
    }
  }

  private synchronized void onExit(Node node, ChildNode child) throws IOException {
    if (!running.remove(node, child)) {
      return; // a kill has reported it
    }
    exited.put(node, child);
    child.kill();
    endPause(node.name());
    int code = child.process().exitValue();
    boolean wasReady = ready.remove(node);
    boolean hasLeft = code == RosterCommand.OK && child.group().isEmpty();
    if (!wasReady && !hasLeft && code <= SIGNALED) {
      String failure =
          "node %s did not start: %s (log: %s)".formatted(node.name(), child.cause(), child.log());
      if (!hasFormed) {
        throw CommandFailure.failed(failure);
      }
      output.note("roster: " + failure);
    }
    if (restartAfter.isZero()) {
      output.exited(node, code, "stays down");
    } else {
      output.exited(node, code, "starts again in " + restartAfter.toSeconds() + " s");
      CompletableFuture.delayedExecutor(MILLISECONDS.convert(restartAfter), MILLISECONDS)
          .execute(() -> events.add(new Restart(node, child)));
    }
  }
}
