package io.roster.node.fleet.internal.host.storage;

import com.google.protobuf.ByteString;
import io.roster.core.machine.Part;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;

/**
 * Sends loads and commits straight to their partitions, so that a slow partition delays no other.
 * Thread-safe.
 */
public record MemoryClient(MemoryStore store, StoreLanes lanes, Part part, NodeMeters meters)
    implements StoreClient {

  static final Duration RETRY_DELAY = Duration.ofMillis(30);

  @Override
  public void load(WorkerStore.Load load, Reply<Row> reply) {
    long startNanos = System.nanoTime();
    store.load(
        load,
        row -> {
          meters.storeReads.record(System.nanoTime() - startNanos);
          StoreMeter.measure(meters, load.ownership(), row.state().orElse(ByteString.EMPTY));
          reply.onResult(row);
        },
        failure -> {
          meters.storeReads.record(System.nanoTime() - startNanos);
          failLater(reply, failure);
        });
  }

  @Override
  public void commit(Change change, Reply<Change.Result> reply) {

    StoreMeter.measure(meters, change.ownership(), change.state());
    long startNanos = System.nanoTime();
    store.commit(
        change,
        result -> {
          meters.storeWrites.record(System.nanoTime() - startNanos);
          reply.onResult(result);
        },
        failure -> {
          meters.storeWrites.record(System.nanoTime() - startNanos);
          failLater(reply, failure);
        });
  }

  private void failLater(Reply<?> reply, StoreException failure) {
    var _ = part.after(RETRY_DELAY, () -> reply.onFailure(failure));
  }

  @Override
  public <T> void submit(Query<T> query, Reply<T> reply) {
    lanes.submit(query, reply);
  }

  @Override
  public <T> void submitUrgent(Query<T> query, Reply<T> reply) {
    lanes.submitUrgent(query, reply);
  }
}
