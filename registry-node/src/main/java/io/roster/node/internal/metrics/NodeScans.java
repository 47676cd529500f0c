package io.roster.node.internal.metrics;

import io.roster.core.process.SystemStats;
import java.util.Optional;

/**
 * The scans that metrics and the status page share. None reads the idle ids of a database.
 * Thread-safe.
 */
public interface NodeScans {
  SystemStats.Mailboxes mailboxes();

  WorkerCensus workers();

  /** Without a database, all of the {@code census}. */
  WorkerSample sample(WorkerCensus census);

  /** The number of global names. */
  int names();

  /** Empty without a database. Waits for it for at most three seconds. */
  Optional<StoreHealth> store();

  /** Notes which members are outside the working side. Does not use the database. */
  void observeSide();
}
