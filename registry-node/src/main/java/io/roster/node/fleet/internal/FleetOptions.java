package io.roster.node.fleet.internal;

import io.roster.node.fleet.Fleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * How a node's part of the fleet behaves.
 *
 * @param settling how long it waits before it acts on a change of the view
 * @param pace how often it acts, and how long it waits for what it began
 * @param bounds how much at a time
 * @param dataDirectory where it keeps the list of workers, so that they start again after all nodes
 *     were stopped; empty for nowhere
 */
public record FleetOptions(
    Settling settling, Pace pace, Bounds bounds, Optional<Path> dataDirectory) {

  /**
   * How long the view must have been the same.
   *
   * @param start after a node has joined, before missing workers are started, 300 ms. Higher starts
   *     fewer where they do not belong while a cluster starts
   * @param move before workers are moved, one second. Several nodes that join within it cause one
   *     round of moves
   */
  public record Settling(Duration start, Duration move) {}

  /**
   * How often, and how long at most.
   *
   * @param reconcileEvery how often all wishes and facts are compared if the cluster does not
   *     change, ten seconds
   * @param startTimeout how long {@link Fleet#start} waits, ten seconds
   * @param drainTimeout how long {@link Fleet#drain} goes on moving workers before it stops the
   *     rest, 30 seconds
   * @param backOffMax longest pause between attempts to start or move a worker that fails, 30
   *     seconds
   */
  public record Pace(
      Duration reconcileEvery, Duration startTimeout, Duration drainTimeout, Duration backOffMax) {}

  /**
   * How many workers move at a time. Their callers wait meanwhile, so no more begin to move while
   * moves take long.
   *
   * @param movesMax workers that leave this node at once, 256
   * @param slowAfter what counts as a slow move, 100 ms. Higher rebalances faster and lets callers
   *     wait longer
   * @param slowMax slow moves after which no more begin, 8: a few that do not end must not stop the
   *     others
   */
  public record Bounds(int movesMax, Duration slowAfter, int slowMax) {

    /** Checks the values. */
    public Bounds {
      if (movesMax < 1 || slowMax < 1) {
        throw new IllegalArgumentException(
            "expected bounds above zero, got: " + movesMax + ", " + slowMax);
      }
    }
  }

  /** For a cluster in one data centre. */
  public static final FleetOptions DEFAULT =
      new FleetOptions(
          new Settling(Duration.ofMillis(300), Duration.ofSeconds(1)),
          new Pace(
              Duration.ofSeconds(10),
              Duration.ofSeconds(10),
              Duration.ofSeconds(30),
              Duration.ofSeconds(30)),
          new Bounds(256, Duration.ofMillis(100), 8),
          Optional.empty());

  /** The same with other times to settle. */
  public FleetOptions withSettling(Duration start, Duration move) {
    return new FleetOptions(new Settling(start, move), pace, bounds, dataDirectory);
  }

  /** The same with the list of workers in {@code directory}, which exists. */
  public FleetOptions withDataDirectory(Path directory) {
    return new FleetOptions(settling, pace, bounds, Optional.of(directory));
  }
}
