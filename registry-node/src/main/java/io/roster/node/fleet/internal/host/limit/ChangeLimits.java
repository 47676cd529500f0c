package io.roster.node.fleet.internal.host.limit;

import io.roster.node.fleet.internal.host.storage.StoreHost;
import java.util.Optional;

/** Refuses changes of state during a freeze, and growth in a full store. Thread-safe. */
public record ChangeLimits(Freeze freeze, StoreHost store) {

  /** Why a row must not change between these sizes now. */
  public Optional<String> refusal(int bytesBefore, int bytesAfter) {
    Optional<String> frozen = freeze.refusal();
    return frozen.isEmpty() && bytesAfter > bytesBefore ? store.refuseGrowth() : frozen;
  }
}
