package io.roster.node.fleet.internal.host.limit;

import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.ActivationPorts.RowRoom;
import io.roster.node.fleet.internal.host.storage.OutageWatch;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.worker.WorkerType;
import java.util.Optional;

/** What this node and its store have room for. */
public record NodeLimits(
    WorkingSide side,
    Freeze freeze,
    StoreHost store,
    IdLimits ids,
    OutageWatch outages,
    RowRoom rows)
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

  /** Whether workers can store changes now. */
  public boolean canStore() {
    return side.standing() == Standing.WORKING
        && outages.reason().isEmpty()
        && freeze.refusal().isEmpty();
  }

  /** Throws {@link IllegalStateException} if the action certainly cannot change the store now. */
  public void requireWritable(String action) {
    freeze.requireOff(action);
    Optional<String> obstacle = side.cutOff().or(outages::certainReason);
    if (obstacle.isPresent()) {
      throw new IllegalStateException("cannot " + action + ": " + obstacle.get());
    }
  }
}
