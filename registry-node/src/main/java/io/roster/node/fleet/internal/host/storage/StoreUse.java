package io.roster.node.fleet.internal.host.storage;

import io.roster.node.fleet.internal.memory.Census;
import java.util.function.BooleanSupplier;

/**
 * Whether the memory store may have had workers. If not, its lost partitions are no reason to alarm
 * an operator. Thread-safe.
 */
public final class StoreUse {

  private final BooleanSupplier hasTypes;
  private final BooleanSupplier runsWorkers;

  // They stay true, because a loss can take all evidence with it.
  private volatile boolean hadWorkers;
  private volatile boolean wasWhole;

  /** Both arguments describe the whole cluster. */
  public StoreUse(BooleanSupplier hasTypes, BooleanSupplier runsWorkers) {
    this.hasTypes = hasTypes;
    this.runsWorkers = runsWorkers;
  }

  /** Notices workers whose states no survey has counted yet. */
  void observe() {
    if (!hadWorkers && runsWorkers.getAsBoolean()) {
      hadWorkers = true;
    }
  }

  /** Whether the cluster is only a registry so far. */
  boolean isNeedless() {
    return !hadWorkers && !hasTypes.getAsBoolean();
  }

  /** A node that has joined after a loss cannot know that the store was empty. */
  boolean isUsed(Census.Report report) {
    if (report.states() + report.lostRows() > 0 || !report.declared().isEmpty()) {
      hadWorkers = true;
    }
    if (report.lost() == 0) {
      wasWhole = true;
    }
    return hadWorkers || (!wasWhole && hasTypes.getAsBoolean());
  }
}
