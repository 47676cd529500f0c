package io.roster.testkit.drill.workers;

import java.util.Locale;

/** What happens to nodes that run workers. */
public enum WorkerFault {
  /** One stands still, {@code SIGSTOP}, and goes on later. */
  PAUSE,
  /** One is killed, {@code kill -9}, and started again. */
  KILL,
  /** One leaves, {@code SIGTERM}, and is started again. */
  SIGTERM,
  /** One leaves, and another is killed while it takes workers from the first. */
  DRAIN_KILL,
  /** One more joins, and leaves later. */
  JOIN,
  /** Nothing passes between two sides. */
  SPLIT,
  /** Nothing passes between two nodes that all others reach. */
  LINK;

  /** Whether it needs a network that can be cut. */
  boolean needsNetwork() {
    return this == SPLIT || this == LINK;
  }

  /** As it is written on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
