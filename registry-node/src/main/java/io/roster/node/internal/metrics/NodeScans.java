package io.roster.node.internal.metrics;

import io.roster.core.process.SystemStats;
import java.util.Optional;

/** The scans that metrics and the status page share. None reads the idle ids. Thread-safe. */
public interface NodeScans {
  SystemStats.Mailboxes mailboxes();

  WorkerCensus workers();

  WorkerSample sample();

  /** The number of global names. */
  int names();

  /** Empty without a database. Waits for it for at most three seconds. */
  Optional<StoreHealth> store();

  /** Does not wait: a database is as of the last {@link #store}. Empty until the store answers. */
  Optional<StoredStates> states();

  /** Notes which members are outside the working side. Does not use the database. */
  void observeSide();
}
