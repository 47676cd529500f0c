package io.roster.node.fleet.internal.host.limit;

import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.activation.ActivationPorts.RowRoom;
import io.roster.node.fleet.internal.activation.ChangeGate;
import io.roster.worker.WorkerType;
import java.util.Optional;
import java.util.function.Supplier;

/** What this node and its store have room for. */
public record NodeLimits(
    ChangeGate gate, IdLimits ids, Supplier<Optional<String>> outages, RowRoom rows)
    implements ActivationPorts.Limits {
  @Override
  public Optional<String> refuseChange(int bytesBefore, int bytesAfter) {
    return gate.refuseChange(bytesBefore, bytesAfter);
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
    return outages.get();
  }
}
