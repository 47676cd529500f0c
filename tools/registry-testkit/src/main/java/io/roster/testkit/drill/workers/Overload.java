package io.roster.testkit.drill.workers;

import java.util.Locale;

/** The loads of the overload drill. Those that measure come first, while the store is small. */
public enum Overload {
  KEYS,
  OUTBOX,
  CALLS,
  NEIGHBOUR,
  CASTS,
  SUBSCRIBER,
  STALLED,
  OUTAGE,
  LEAVE,
  SENDS,
  BACKLOG;

  public boolean isPossible(StoreChoice store) {
    return this != OUTAGE || store.obstacle(WorkerFault.STORE_CUT).isEmpty();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
