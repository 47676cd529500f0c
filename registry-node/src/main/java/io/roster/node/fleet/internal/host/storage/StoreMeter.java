package io.roster.node.fleet.internal.host.storage;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.internal.metrics.NodeMeters;
import java.util.List;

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
    long startNanos = System.nanoTime();
    List<Row> rows;
    try {
      rows = store.loadSome(loads);
    } finally {
      meters.storeReads.record(System.nanoTime() - startNanos);
    }
    for (int i = 0; i < rows.size(); i++) {
      measure(meters, loads.get(i).ownership(), rows.get(i).state().orElse(ByteString.EMPTY));
    }
    return rows;
  }

  /** Records the size of a state that is written or read. */
  static void measure(NodeMeters meters, Header ownership, ByteString state) {
    if (!state.isEmpty() && !state.equals(Row.NO_STATE) && !state.equals(Row.LOST_STATE)) {
      meters.ofType(ownership.type()).states.record(state.size());
    }
  }
}
