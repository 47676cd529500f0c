package io.roster.node.internal.metrics;

import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SystemStats;
import io.roster.core.time.Ticker;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.NodeFleet;
import java.util.List;
import java.util.function.Supplier;

/** The scans that metrics and the status page share. Thread-safe. */
public final class NodeScans {

  private final Supplier<SystemStats.Mailboxes> mailboxes;
  private final Supplier<List<WorkerView>> workers;

  public NodeScans(ProcessSystem system, NodeFleet fleet) {
    // Mailboxes are scanned all the time, workers only for a reader.
    mailboxes = new CachedScan<>(system::mailboxes, Ticker.SYSTEM, 200);
    workers = new CachedScan<>(fleet::activeWorkers, Ticker.SYSTEM, 10);
  }

  public SystemStats.Mailboxes mailboxes() {
    return mailboxes.get();
  }

  public List<WorkerView> workers() {
    return workers.get();
  }
}
