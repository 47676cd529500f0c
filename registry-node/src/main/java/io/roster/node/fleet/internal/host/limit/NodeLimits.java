package io.roster.node.fleet.internal.host.limit;

import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.ActivationPorts.RowRoom;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.worker.WorkerType;
import java.util.Optional;

/** What this node and its store have room for. */
public record NodeLimits(
    Freeze freeze, StoreHost store, IdLimits ids, OutageWatch outages, RowRoom rows)
    implements ActivationPorts.Limits {
  /** Refuses any change during a freeze, and growth in a full store. */
  @Override
  public Optional<String> refuseChange(int bytesBefore, int bytesAfter) {
    Optional<String> frozen = freeze.refusal();
    return frozen.isEmpty() && bytesAfter > bytesBefore ? store.refuseGrowth() : frozen;
  }

  @Override
  public Optional<String> acquireId(WorkerType<?, ?, ?> type) {
    return ids.acquire(type);
  }

  @Override
  public void releaseId(WorkerType<?, ?, ?> type) {
    ids.release(type);
  }

  @Override
  public Optional<String> outage() {
    return outages.reason();
  }
}
