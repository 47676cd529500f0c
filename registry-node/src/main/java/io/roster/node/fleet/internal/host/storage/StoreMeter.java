package io.roster.node.fleet.internal.host.storage;

import com.google.protobuf.ByteString;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Writes and reads batches of states, and measures their sizes and the store's latency.
 * Thread-safe.
 */
record StoreMeter(WorkerStore store, NodeMeters meters) {

  List<Change.Result> commit(List<Change> changes) throws StoreException {
    changes.forEach(change -> measure(meters, change.ownership(), change.state()));
    long startNanos = System.nanoTime();
    try {
      return store.commit(changes);
    } finally {
      meters.storeWrites.record(System.nanoTime() - startNanos);
    }
  }

  List<Row> loadSome(List<WorkerStore.Load> loads) throws StoreException {
    return read(loads, it -> it.loadSome(loads), Row::state);
  }

  List<Optional<Row>> loadSmall(List<WorkerStore.Load> loads) throws StoreException {
    return read(loads, it -> it.loadSmall(loads), row -> row.flatMap(Row::state));
  }

  private <R> List<R> read(
      List<WorkerStore.Load> loads,
      StoreClient.Query<List<R>> query,
      Function<R, Optional<ByteString>> state)
      throws StoreException {
    long startNanos = System.nanoTime();
    List<R> rows;
    try {
      rows = query.on(store);
    } finally {
      meters.storeReads.record(System.nanoTime() - startNanos);
    }
    for (int i = 0; i < rows.size(); i++) {
      measure(meters, loads.get(i).ownership(), state.apply(rows.get(i)).orElse(ByteString.EMPTY));
    }
    return rows;
  }

  /** Records the size of a state that is written or read. */
  static void measure(NodeMeters meters, Ownership ownership, ByteString state) {
    if (!state.isEmpty() && !state.equals(Row.NO_STATE) && !state.equals(Row.LOST_STATE)) {
      meters.ofType(ownership.type()).states.record(state.size());
    }
  }
}
