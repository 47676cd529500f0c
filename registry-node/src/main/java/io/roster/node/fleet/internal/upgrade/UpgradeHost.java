package io.roster.node.fleet.internal.upgrade;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.net.transport.Transport;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.memory.Census;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.standin.FleetRequest;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.names.GlobalNames;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Connects the {@link Upgrade} to the shards of a node. */
public record UpgradeHost(
    Directory directory,
    Router router,
    BiConsumer<NodeId, ShardMessage> onMessage,
    ShardLoop loop,
    Transport transport,
    GlobalNames names,
    MemoryStore store,
    WorkerTypes types,
    Consumer<FleetRequest> requests,
    Consumer<String> stopNode)
    implements Upgrade.Host {

  @Override
  public Part part() {
    return loop.part();
  }

  @Override
  public void adopt(List<Imported> workers) throws StoreException {
    var _ = store.adopt(workers);
  }

  @Override
  public void markStopped(List<DesiredWorker> stopped) throws StoreException {
    store.census.markStopped(Lists.transform(stopped, UpgradeHost::stopOf));
  }

  private static Census.Stop stopOf(DesiredWorker entry) {
    return new Census.Stop(
        entry.name(), entry.workerType(), entry.generation(), entry.stoppedMillis());
  }

  @Override
  public Optional<WorkerType<?, ?, ?>> type(String alias) {
    return Optional.ofNullable(types.get(alias));
  }

  @Override
  public ByteString emptyArgs() {
    return types.codec().noArgs();
  }

  @Override
  public boolean knowsShards() {
    return directory.all().stream().anyMatch(header -> header.owner().isPresent());
  }

  @Override
  public void learn(List<Ownership> stored) {
    onMessage.accept(loop.self(), new ShardMessage.Learned(stored));
    loop.execute(() -> {});
  }

  @Override
  public void route(ShardId shard, ShardEnvelope envelope) {
    router.send(shard, envelope);
  }

  @Override
  public void perform(FleetRequest request) {
    requests.accept(request);
  }

  @Override
  public void refuse(String reason) {
    stopNode.accept(reason);
  }
}
