package io.roster.spring;

import io.roster.core.internal.log.Loggers;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Waits for the node before requests arrive, and leaves after the last request. Thread-safe. */
final class NodeLifecycle implements SmartLifecycle {

  private static final Logger LOG = Loggers.of(NodeLifecycle.class);

  /**
   * Higher phases stop first. Web servers, message listeners and task executors are higher, and may
   * call workers. Connection factories are lower, and workers may use them.
   */
  private static final int PHASE = DEFAULT_PHASE / 4;

  private final RosterNode node;
  private final Duration readyWithin;
  private final CompletableFuture<String> stopReason = new CompletableFuture<>();
  private final CompletableFuture<Boolean> left = new CompletableFuture<>();
  private volatile boolean isStarted;

  NodeLifecycle(RosterNode node, Duration readyWithin, ApplicationContext context) {
    this.node = node;
    this.readyWithin = readyWithin;
    var unused =
        CompletableFuture.anyOf(
                node.replaced().thenApply(by -> by + " has replaced this node"),
                node.refused().thenApply(why -> "the other nodes refuse this one: " + why),
                node.failed().thenApply(why -> "the supervisor of its parts exited: " + why))
            .thenAccept(
                reason -> {
                  stopReason.complete(reason.toString());
                  AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
                });
  }

  Optional<String> stopReason() {
    return Optional.ofNullable(stopReason.getNow(null));
  }

  @Override
  public void start() {
    try {
      if (stopReason.isDone() || !node.awaitReady(readyWithin)) {
        throw new RosterStartupException(
            "expected node %s to be ready within %s s (roster.ready-within), got: %s"
                .formatted(
                    node.id().name(),
                    readyWithin.toSeconds(),
                    stopReason().orElseGet(() -> node.view().readiness().failing())));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RosterStartupException(e);
    }
    isStarted = true;
    // The threads of a node are daemons. Without a web server, the JVM would exit after main.
    Thread.ofPlatform().daemon(false).name("roster-keep-alive").start(left::join);
  }

  @Override
  public void stop() {
    stopReason.complete("the application has stopped it");
    try {
      LOG.info("node {} has left: {}", node.id().name(), node.leave());
    } finally {
      left.complete(true);
    }
  }

  @Override
  public boolean isRunning() {
    return isStarted && !left.isDone();
  }

  /** Spring's tests pause cached contexts, but a node that has left cannot start again. */
  @Override
  public boolean isPauseable() {
    return false;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
