package io.roster.node.fleet.internal;

import java.util.Optional;

/** Refuses changes of state during a freeze, and growth in a full store. Thread-safe. */
record ChangeLimits(Freeze freeze, StoreHost store) {

  /** Why a row must not change between these sizes now. */
  Optional<String> refusal(int bytesBefore, int bytesAfter) {
    Optional<String> frozen = freeze.refusal();
    return frozen.isEmpty() && bytesAfter > bytesBefore ? store.refuseGrowth() : frozen;
  }
}
