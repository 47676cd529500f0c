package io.roster.node.fleet.internal;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.roster.core.machine.Part;
import io.roster.net.transport.Transport;
import io.roster.node.fleet.internal.memory.Census;
import io.roster.node.fleet.internal.shard.Parcel;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.FleetRequest;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.names.GlobalNames;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;

/** Connects the {@link Upgrade} to the shards of a node. */
record UpgradeHost(ShardHost host) implements Upgrade.Host {

  @Override
  public Part part() {
    return host.runtime.part;
  }

  @Override
  public Transport transport() {
    return host.runtime.ports.transport();
  }

  @Override
  public GlobalNames names() {
    return host.runtime.ports.names();
  }

  @Override
  public WorkerStore store() {
    return host.workers;
  }

  @Override
  public void adopt(List<Imported> workers) throws StoreException {
    var _ = host.memory.orElseThrow().store.adopt(workers);
  }

  @Override
  public void bury(List<DesiredWorker> stopped) throws StoreException {
    host.memory.orElseThrow().store.census.bury(Lists.transform(stopped, UpgradeHost::stopOf));
  }

  private static Census.Stop stopOf(DesiredWorker entry) {
    return new Census.Stop(
        entry.name(), entry.workerType(), entry.generation(), entry.stoppedMillis());
  }

  @Override
  public Optional<WorkerType<?, ?, ?>> type(String alias) {
    return Optional.ofNullable(host.runtime.types.get(alias));
  }

  @Override
  public ByteString emptyArgs() {
    return host.emptyArgs;
  }

  @Override
  public boolean knowsShards() {
    return host.node.directory.all().stream().anyMatch(header -> header.owner().isPresent());
  }

  @Override
  public void learn(List<Header> stored) {
    host.node.onMessage(host.runtime.system.node(), new ShardMessage.Learned(stored));
    host.execute(() -> {});
  }

  @Override
  public void route(ShardId shard, Parcel parcel) {
    host.router.send(shard, parcel);
  }

  @Override
  public void perform(FleetRequest request) {
    host.starts.perform(request);
  }

  @Override
  public void refuse(String reason) {
    host.runtime.refusal.complete(reason);
  }
}
