package io.roster.testkit.drill.workers;

import java.util.Locale;

/** The faults that the workers drill injects. */
public enum WorkerFault {
  /** SIGSTOP, then SIGCONT. */
  PAUSE,
  /** {@code kill -9}, then a restart. */
  KILL,
  /** A graceful leave, then a restart. */
  SIGTERM,
  /** One node leaves, and another is killed while it receives the workers. */
  DRAIN_KILL,
  /** An extra node joins and then leaves. */
  JOIN,
  /** Every node leaves and restarts, one after the other. No call may fail. */
  ROLLING,
  SPLIT,
  /** The link between two nodes fails. All other nodes reach both. */
  LINK,
  /** {@code kill -9} of all nodes at once, then a restart. */
  KILL_ALL,
  /** {@code kill -9} of PostgreSQL, then a restart. */
  STORE_KILL,
  /** {@code kill -9} of PostgreSQL, then the promotion of its synchronous standby. */
  STORE_FAILOVER,
  /** One node loses only the database. */
  STORE_CUT,
  /** New ids until the memory store refuses, then {@code kill -9} of a node. */
  FILL;

  boolean needsNetwork() {
    return this == SPLIT || this == LINK || this == STORE_CUT;
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
