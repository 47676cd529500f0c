package io.roster.node.hazelcast.internal.names;

import com.hazelcast.map.impl.MapService;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.WireException;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.MapBatches;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreCodec;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Submits operations on names as {@link NameWrites}, once all members know those. Thread-safe. */
final class NameBatches extends MapBatches<StoredName, StoreOperation, StoreAnswer> {

  private final String map;

  NameBatches(String map, Supplier<@Nullable String> guard) {
    super(HazelcastNameStore.SCHEMA, map, guard);
    this.map = map;
  }

  @Override
  public CompletionStage<List<StoreAnswer>> run(
      HazelcastInternals member, int partition, List<StoreOperation> operations) {
    if (!member.doAllHave(ClusterFeature.BATCHED_NAME_WRITES)) {
      return super.run(member, partition, operations);
    }
    return member
        .<byte[]>invoke(MapService.SERVICE_NAME, new NameWrites(map, operations), partition)
        .thenApplyAsync(bytes -> decode(operations, bytes), Runnable::run);
  }

  private static List<StoreAnswer> decode(List<StoreOperation> operations, byte[] bytes) {
    try {
      return StoreCodec.decodeAnswers(operations, bytes);
    } catch (WireException e) {
      throw new CompletionException(e);
    }
  }
}
