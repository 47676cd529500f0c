package io.roster.node.hazelcast.internal.names;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.map.impl.MapService;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.WireException;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.PartitionBatches;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.wire.StoreCodec;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Submits operations on names as {@link NameWrites}. Thread-safe. */
final class NameBatches extends PartitionBatches<StoreOperation, StoreAnswer> {

  private final String map;
  private final List<Consumer<Predicate<ProcessName>>> repairListeners =
      new CopyOnWriteArrayList<>();

  NameBatches(String map, Supplier<@Nullable String> guard) {
    super(map, guard);
    this.map = map;
  }

  @Override
  public int partition(HazelcastInternals member, StoreOperation operation) {
    return member.partition(operation.name().value());
  }

  @Override
  public long size(StoreOperation operation) {
    return 0;
  }

  @Override
  public StoreAnswer unavailable(String reason) {
    return new StoreAnswer.Unavailable(reason);
  }

  @Override
  public StoreAnswer indeterminate(String reason) {
    return new StoreAnswer.Indeterminate(reason);
  }

  @Override
  public CompletionStage<List<StoreAnswer>> run(
      HazelcastInternals member, int partition, List<StoreOperation> operations) {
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

  /** Adds a listener that receives a filter for the entries that may have been lost. */
  void onRepair(Consumer<Predicate<ProcessName>> listener) {
    repairListeners.add(listener);
  }

  void repaired() {
    repairListeners.forEach(listener -> listener.accept(_ -> true));
  }

  @Override
  public void partitionsLost(Set<Integer> partitions, boolean isLikely) {
    repairListeners.forEach(listener -> listener.accept(key -> mayBeIn(partitions, key)));
  }

  private boolean mayBeIn(Set<Integer> partitions, ProcessName key) {
    var current = member();
    try {
      return current == null || partitions.contains(current.partition(key.value()));
    } catch (HazelcastInstanceNotActiveException e) {
      return true;
    }
  }
}
