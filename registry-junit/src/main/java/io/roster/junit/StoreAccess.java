package io.roster.junit;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One node's access to the stores of its side. Operations pass through the node's inbox, so a
 * paused or killed node stores nothing, and no operation overlaps a split or a heal. Thread-safe.
 */
final class StoreAccess implements NameStore, RecordStore {

  private final Executor inbox;
  private final List<Consumer<Predicate<ProcessName>>> listeners = new CopyOnWriteArrayList<>();

  /** Changed on the loop. */
  volatile Side side;

  StoreAccess(Executor inbox, Side side) {
    this.inbox = inbox;
    this.side = side;
  }

  /** Makes names and workers check their records, as they do when a node rejoins the store. */
  void reportRepair() {
    inbox.execute(() -> listeners.forEach(listener -> listener.accept(_ -> true)));
  }

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    inbox.execute(() -> side.names.submit(operation, done));
  }

  @Override
  public void submit(RecordOperation operation, Consumer<RecordAnswer> done) {
    inbox.execute(() -> side.records.submit(operation, done));
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    inbox.execute(() -> side.names.scan(found));
  }

  @Override
  public List<WorkerRecord> findKept() {
    return side.records.findKept();
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {}
}
