package io.roster.node.internal.arbiter;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A name store that is unavailable until it has been {@code started}. Thread-safe. */
record LateNameStore(CompletableFuture<NameStore> started) implements NameStore {

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    if (started.isDone()) {
      started.join().submit(operation, done);
    } else {
      done.accept(new StoreAnswer.Unavailable("Hazelcast has not joined yet"));
    }
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    if (started.isDone()) {
      started.join().scan(found);
    }
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    var _ = started.thenAccept(it -> it.onRepair(listener));
  }

  @Override
  public void yieldWhile(BooleanSupplier isBusy) {
    var _ = started.thenAccept(it -> it.yieldWhile(isBusy));
  }

  @Override
  public void close() {
    var _ = started.thenAccept(NameStore::close);
  }
}
