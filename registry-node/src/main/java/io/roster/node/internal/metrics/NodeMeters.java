package io.roster.node.internal.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.roster.core.process.ProcessSystem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/** The meters of one node. They record into every registry that is added. Thread-safe. */
public final class NodeMeters {

  public static final String MESSAGES = "roster.worker.messages";
  public static final String CALL_DURATION = "roster.worker.call.duration";

  /** The upper bounds of the buckets of {@link #CALL_DURATION}. */
  public static final List<Duration> BUCKETS =
      LongStream.of(
              100,
              250,
              500,
              1_000,
              2_500,
              5_000,
              10_000,
              25_000,
              50_000,
              100_000,
              250_000,
              500_000,
              1_000_000,
              2_500_000,
              5_000_000,
              10_000_000)
          .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
          .toList();

  /** The meters of one worker type. */
  public record OfType(Counter messages, Counter failures, Timer calls) {}

  public final CompositeMeterRegistry registry = new CompositeMeterRegistry();

  /** The registries that get the meters. Adding one to {@link #registry} would log a warning. */
  public final CompositeMeterRegistry outputs = new CompositeMeterRegistry();

  public final Counter starts;
  public final Counter restarts;
  public final Counter movesIn;
  public final Counter movesOut;
  public final Counter movesAborted;

  private final Map<String, OfType> types = new ConcurrentHashMap<>();

  public NodeMeters(String nodeName) {
    registry.add(outputs);
    registry.config().commonTags("node", nodeName);
    starts = counter("starts", "Starts of workers on this node, with restarts but without moves");
    restarts = counter("restarts", "Starts of workers whose process or node had failed");
    var moves = "Moves of workers to and from this node";
    movesIn = counter("moves", moves, "result", "in");
    movesOut = counter("moves", moves, "result", "out");
    movesAborted = counter("moves", moves, "result", "aborted");
  }

  public static NodeMeters of(ProcessSystem system) {
    return system.extension(NodeMeters.class, () -> new NodeMeters(system.node().name().value()));
  }

  public OfType ofType(String alias) {
    return types.computeIfAbsent(
        alias,
        _ ->
            new OfType(
                counter("messages", "Calls and other messages handled by workers", "type", alias),
                counter("failures", "Failed handlers, processes and starts", "type", alias),
                Timer.builder(CALL_DURATION)
                    .description("From taking a call from the mailbox until its state is stored")
                    .tag("type", alias)
                    .serviceLevelObjectives(BUCKETS.toArray(Duration[]::new))
                    .register(registry)));
  }

  private Counter counter(String name, String description, String... tags) {
    return Counter.builder("roster.worker." + name)
        .description(description)
        .tags(tags)
        .register(registry);
  }
}
