package io.roster.junit;

import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.RosterModule;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** A database in memory that a test can take away. Thread-safe. */
public final class FailingDatabase {

  final InMemoryDatabase contents;
  private final AtomicBoolean losesAnswer = new AtomicBoolean();
  private volatile boolean isAway;

  /** How many ids the searches for due ids have returned as due. */
  final AtomicLong dueIdsRead = new AtomicLong();

  public FailingDatabase(int shards) {
    contents = new InMemoryDatabase("test", shards);
  }

  public TestCluster start(List<NodeOptions> nodes, RosterModule... modules) {
    Database failing = failing(Database.class);
    return TestCluster.start(nodes, () -> Optional.of(failing), modules);
  }

  public void setAway(boolean isAway) {
    this.isAway = isAway;
  }

  /** While this is set, the next commit applies, and then fails. */
  public AtomicBoolean losesAnswer() {
    return losesAnswer;
  }

  private <T> T failing(Class<T> port) {
    return port.cast(
        Proxy.newProxyInstance(
            port.getClassLoader(),
            new Class<?>[] {port},
            (_, method, args) -> {
              if (isAway && method.getExceptionTypes().length > 0) {
                throw new StoreException("connection refused", false, null);
              }
              if (method.getName().equals("due")) {
                var ids = (List<?>) method.invoke(contents, args);
                dueIdsRead.addAndGet(
                    ids.stream()
                        .filter(id -> ((WorkerStore.Due) id).millis() <= (long) args[2])
                        .count());
                return ids;
              }
              if (method.getName().equals("loadSmall")) {
                return contents.loadSmall(
                    List.of((WorkerStore.Load) ((List<?>) args[0]).getFirst()));
              }
              if (method.getName().equals("commit") && losesAnswer.getAndSet(false)) {
                var _ = method.invoke(contents, args);
                throw new StoreException("connection reset", true, null);
              }
              try {
                return method.getName().equals("nodes")
                    ? failing(NodeTable.class)
                    : method.invoke(contents, args);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
