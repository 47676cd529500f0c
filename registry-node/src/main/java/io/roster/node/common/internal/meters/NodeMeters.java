package io.roster.node.common.internal.meters;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The meters of one node. They record into every registry that is added. Thread-safe. */
public final class NodeMeters {

  public static final String MESSAGES = "roster.worker.messages";

  /** The upper bounds of the buckets of all timers. */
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

  public final CompositeMeterRegistry registry = new CompositeMeterRegistry();

  /** The registries that get the meters. Adding one to {@link #registry} would log a warning. */
  public final CompositeMeterRegistry outputs = new CompositeMeterRegistry();

  public final Counter starts;
  public final Counter restarts;
  public final Counter movesIn;
  public final Counter movesOut;
  public final Counter movesAborted;
  public final DistributionRecorder storeWrites = new DistributionRecorder();
  public final DistributionRecorder storeReads = new DistributionRecorder();

  private final Map<String, TypeMeters> types = new ConcurrentHashMap<>();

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

  public TypeMeters ofType(String alias) {
    TypeMeters known = types.get(alias);
    return known == null ? types.computeIfAbsent(alias, _ -> new TypeMeters(this, alias)) : known;
  }

  /** The types that this node has registered or called. */
  public Set<String> types() {
    return Set.copyOf(types.keySet());
  }

  /** Returns what has happened since the last slot ended, without the types that did nothing. */
  public Map<String, TypeUsage> endSlot() {
    var usage = new HashMap<String, TypeUsage>();
    types.forEach((alias, meters) -> usage.put(alias, meters.endSlot()));
    usage.values().removeIf(TypeUsage.NONE::equals);
    return usage;
  }

  /** As of the last {@link #endSlot}. */
  public NotableIds notableIds(String alias, int limit) {
    TypeMeters meters = types.get(alias);
    return meters == null ? NotableIds.NONE : meters.notableIds(limit);
  }

  DistributionRecorder timer(String name, String description, String... tags) {
    Timer timer =
        Timer.builder("roster.worker." + name)
            .description(description)
            .tags(tags)
            .serviceLevelObjectives(BUCKETS.toArray(Duration[]::new))
            .register(registry);
    return new DistributionRecorder(nanos -> timer.record(nanos, TimeUnit.NANOSECONDS));
  }

  Counter counter(String name, String description, String... tags) {
    return Counter.builder("roster.worker." + name)
        .description(description)
        .tags(tags)
        .register(registry);
  }
}
