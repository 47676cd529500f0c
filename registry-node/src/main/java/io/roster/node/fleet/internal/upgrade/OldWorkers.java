package io.roster.node.fleet.internal.upgrade;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.standin.StandIn;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.fleet.internal.upgrade.format.Epoch;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** What a new node can tell about the workers of the old nodes. Thread-safe. */
public record OldWorkers(
    Upgrade upgrade, Upgrade.Host host, DesiredList list, Supplier<Optional<RecordStore>> old)
    implements StandIn.Listing {

  /** The process of a worker on an old node. */
  Optional<Pid> processOf(ProcessName name) {
    return host.names().claim(name).filter(OldWorkers::isOfOldWorker).map(Claim::owner);
  }

  private static boolean isOfOldWorker(Claim claim) {
    return claim.isFenced() && !WorkerNames.isWorker(claim);
  }

  boolean isId(DesiredWorker entry) {
    return isId(entry.workerType(), entry.name(), entry.args());
  }

  /** Whether an entry of an old node's list is an id. This node may lack its type. */
  public boolean isId(String alias, ProcessName name, ByteString args) {
    return host.type(alias)
        .map(type -> type.idOf(name).isPresent())
        .orElseGet(() -> name.value().startsWith(alias + "/") && args.equals(host.emptyArgs()));
  }

  @Override
  public Optional<ShardId> shardOf(ProcessName name) {
    return list.findDesired(name)
        .map(
            entry ->
                isId(entry)
                    ? ShardId.of(entry.workerType(), name, host.store().shardsPerType())
                    : ShardId.declared(name));
  }

  @Override
  public List<WorkerView> all() {
    Optional<NodeName> some = upgrade.oldNodes(Member::isUp).stream().findFirst();
    return list.table.desired().stream().map(entry -> view(entry, some)).toList();
  }

  @Override
  public Optional<WorkerView> find(ProcessName name) {
    return list.findDesired(name)
        .map(entry -> view(entry, upgrade.oldNodes(Member::isUp).stream().findFirst()));
  }

  /** This node does not know the ring of the old nodes, so any of them stands for it. */
  private WorkerView view(DesiredWorker entry, Optional<NodeName> someOld) {
    Optional<Claim> claim = host.names().claim(entry.name()).filter(OldWorkers::isOfOldWorker);
    boolean isLost =
        claim.filter(it -> Epoch.isLowest(it.metadata().getOrDefault(Claim.FENCE, ""))).isPresent();
    Optional<Pid> pid = claim.filter(_ -> !isLost).map(Claim::owner);
    return new WorkerView(
        entry.name(),
        entry.workerType(),
        entry.generation(),
        pid,
        pid.map(Pid::nodeName).or(() -> someOld),
        isLost,
        claim.isEmpty() && isId(entry));
  }

  @Override
  public List<Kept.Summary> kept() {
    return (upgrade.isUnderWay() ? old.get().orElseThrow().findKept() : List.<WorkerRecord>of())
        .stream()
            .flatMap(
                record ->
                    record.branches().stream()
                        .filter(WorkerRecord.Branch::isKept)
                        .map(
                            branch -> RecordConversion.keptOf("", record.name(), branch).summary()))
            .toList();
  }
}
