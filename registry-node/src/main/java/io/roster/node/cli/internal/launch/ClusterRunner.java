package io.roster.node.cli.internal.launch;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.launch.ClusterLayout.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** Starts the nodes of {@code roster cluster}, and starts them again when they exit. */
final class ClusterRunner {

  private static final int PROGRESS_SECONDS = 10;

  /** A higher exit code means that a signal has ended the process. */
  private static final int SIGNALED = 128;

  interface Starter {
    ChildNode start(Node node) throws IOException;
  }

  private sealed interface Event {}

  private record Start(Node node) implements Event {}

  private record Ready(Node node, ChildNode child) implements Event {}

  private record Exited(Node node, ChildNode child) implements Event {}

  private record Stop() implements Event {}

  private final List<Node> nodes;
  private final Starter starter;
  private final Duration restartAfter;
  private final ClusterOutput output;

  /** Holds at most two events for each node, and the stop. */
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

  // Confined to the thread of run.
  private final Map<Node, ChildNode> running = new HashMap<>();
  private final Set<Node> ready = new HashSet<>();
  private boolean hasFormed;

  /** With a {@code restartAfter} of zero, a node that has exited stays down. */
  ClusterRunner(List<Node> nodes, Starter starter, Duration restartAfter, ClusterOutput output) {
    this.nodes = nodes;
    this.starter = starter;
    this.restartAfter = restartAfter;
    this.output = output;
  }

  /** Blocks until {@link #stop}, or fails if a node cannot start. No node runs afterwards. */
  void run(Runnable onFormed) throws IOException, InterruptedException {
    nodes.forEach(node -> events.add(new Start(node)));
    try {
      while (true) {
        switch (events.poll(PROGRESS_SECONDS, SECONDS)) {
          case null -> showProgress();
          case Start(Node node) -> start(node);
          case Ready(Node node, ChildNode child) -> onReady(node, child, onFormed);
          case Exited(Node node, ChildNode child) -> onExit(node, child);
          case Stop() -> {
            return;
          }
        }
      }
    } finally {
      // No node would remain to take over from one that leaves gracefully.
      running.values().forEach(child -> child.process().destroyForcibly());
      running.values().forEach(child -> child.process().onExit().join());
    }
  }

  /** Thread-safe. */
  void stop() {
    events.add(new Stop());
  }

  private void showProgress() {
    List<String> waiting =
        nodes.stream()
            .filter(node -> running.containsKey(node) && !ready.contains(node))
            .map(Node::name)
            .toList();
    if (!waiting.isEmpty()) {
      output.note("waiting for " + String.join(", ", waiting));
    }
  }

  private void start(Node node) throws IOException {
    ChildNode child = starter.start(node);
    running.put(node, child);
    output.started(node, child.process().pid());
    Thread.ofPlatform()
        .daemon()
        .name("output@" + node.name())
        .start(
            () ->
                child.follow(
                    () -> events.add(new Ready(node, child)),
                    line -> output.note(node.name() + ": " + line)));
    var _ = child.process().onExit().thenRun(() -> events.add(new Exited(node, child)));
  }

  private void onReady(Node node, ChildNode child, Runnable onFormed) {
    if (!child.equals(running.get(node))) {
      return; // its exit was seen first
    }
    ready.add(node);
    output.ready(node);
    if (!hasFormed && ready.size() == nodes.size()) {
      hasFormed = true;
      onFormed.run();
    }
  }

  private void onExit(Node node, ChildNode child) {
    running.remove(node);
    int code = child.process().exitValue();
    boolean wasReady = ready.remove(node);
    if (!wasReady && code != RosterCommand.OK && code <= SIGNALED) {
      String failure =
          "node %s did not start: %s (log: %s)"
              .formatted(node.name(), child.error().orElse("exit code " + code), child.log());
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
          .execute(() -> events.add(new Start(node)));
    }
  }
}
