package io.roster.node.hazelcast.internal.names;

import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.ServiceConfig;
import com.hazelcast.internal.services.CoreService;
import com.hazelcast.internal.services.ManagedService;
import com.hazelcast.internal.services.SplitBrainHandlerService;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A member that merges gets the other cluster's records while it still has its own. If the heap may
 * not hold both, it first drops its held names. That is safe because their owners write them back
 * after every merge, and the tombstones and the floor stay.
 *
 * <p>Hazelcast calls a {@link CoreService} after the member has left its cluster, so no
 * registration finds those names free, and before it collects the maps on the partitions' threads.
 */
public final class MergeRelief implements CoreService, ManagedService, SplitBrainHandlerService {
  /** Names leave a quarter of the heap free, and what has ended takes up to a tenth. */
  private static final double HEAP_SHARE = 0.15;

  private final String map;
  private final long bytesMax;
  private volatile @Nullable NodeEngine engine;

  MergeRelief(String map, long bytesMax) {
    this.map = map;
    this.bytesMax = bytesMax;
  }

  public static void addTo(Config config, String map) {
    var relief = new MergeRelief(map, (long) (HEAP_SHARE * Runtime.getRuntime().maxMemory()));
    var service = new ServiceConfig().setName("roster:merge-relief").setImplementation(relief);
    ConfigAccessor.getServicesConfig(config).addServiceConfig(service.setEnabled(true));
  }

  @Override
  public @Nullable Runnable prepareMergeRunnable() {
    NodeEngine member = Objects.requireNonNull(engine);
    MapService maps = member.getService(MapService.SERVICE_NAME);
    List<RecordStore<?>> replicas =
        IntStream.range(0, MemoryPartitions.COUNT)
            .<RecordStore<?>>mapToObj(
                it -> maps.getMapServiceContext().getExistingRecordStore(it, map))
            .filter(Objects::nonNull)
            .toList();
    if (replicas.stream().mapToLong(RecordStore::getOwnedEntryCost).sum() > bytesMax) {
      replicas.forEach(it -> member.getOperationService().execute(new Drop(it)));
    }
    return null;
  }

  private record Drop(RecordStore<?> replica) implements PartitionSpecificRunnable {
    @Override
    public void run() {
      try {
        new Tombstones(replica).dropHeld();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public int getPartitionId() {
      return replica.getPartitionId();
    }
  }

  @Override
  public void init(NodeEngine member, Properties properties) {
    engine = member;
  }

  @Override
  public void reset() {}

  @Override
  public void shutdown(boolean terminate) {}
}
