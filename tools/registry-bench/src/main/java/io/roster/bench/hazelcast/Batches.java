package io.roster.bench.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.operationservice.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes entries in batches, with one operation in flight per partition. Thread-safe. */
final class Batches {

  static final int PARTITIONS = 61;

  private final NodeEngineImpl engine;
  private final Function<Set<Data>, Operation> write;

  /** Handles replies, because Hazelcast's own threads must not start operations. */
  private final Executor thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("batches").factory());

  private final List<Partition> partitions;

  private record Pending(String key, CompletableFuture<Boolean> stored) {}

  /** {@code write} gets the serialized keys of a batch. */
  Batches(HazelcastInstance instance, Function<Set<Data>, Operation> write) {
    this.write = write;
    engine = ((HazelcastInstanceProxy) instance).getOriginal().node.nodeEngine;
    partitions = Stream.iterate(0, id -> id + 1).limit(PARTITIONS).map(Partition::new).toList();
  }

  CompletableFuture<Boolean> write(String key) {
    var pending = new Pending(key, new CompletableFuture<>());
    partitions.get(engine.getPartitionService().getPartitionId(key)).add(pending);
    return pending.stored;
  }

  private final class Partition {

    private final int id;
    private List<Pending> waiting = new ArrayList<>();
    private boolean isBusy;

    private Partition(int id) {
      this.id = id;
    }

    private void add(Pending pending) {
      synchronized (this) {
        waiting.add(pending);
        if (isBusy) {
          return;
        }
        isBusy = true;
      }
      sendNext();
    }

    private void sendNext() {
      List<Pending> batch;
      synchronized (this) {
        batch = waiting;
        waiting = new ArrayList<>();
        isBusy = !batch.isEmpty();
      }
      if (batch.isEmpty()) {
        return;
      }
      List<String> names = batch.stream().map(Pending::key).toList();
      var keys = HashSet.<Data>newHashSet(names.size());
      names.forEach(name -> keys.add(engine.getSerializationService().toData(name)));
      var operation = write.apply(keys);
      var _ =
          engine
              .getOperationService()
              .createInvocationBuilder(MapService.SERVICE_NAME, operation, id)
              .invoke()
              .whenCompleteAsync((_, failure) -> answered(batch, failure), thread);
    }

    private void answered(List<Pending> batch, @Nullable Throwable failure) {
      for (Pending pending : batch) {
        if (failure == null) {
          pending.stored.complete(true);
        } else {
          pending.stored.completeExceptionally(failure);
        }
      }
      sendNext();
    }
  }
}
