package io.roster.sql.internal;

import static io.roster.sql.internal.SqlStoreContract.failureOf;
import static io.roster.sql.internal.StoreContract.A;
import static io.roster.sql.internal.StoreContract.B;
import static io.roster.sql.internal.StoreContract.SHARD;
import static io.roster.sql.internal.StoreContract.name;
import static io.roster.sql.internal.StoreContract.opening;
import static io.roster.sql.internal.StoreContract.put;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.NodeTable.Side;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore.Load;
import io.roster.node.internal.Databases;
import io.roster.testkit.postgres.LocalPostgres;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** A server for each class. Each test has a cluster in which node A has stored the worker x. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
public abstract class PostgresFixture {

  static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  public LocalPostgres server;
  NodeOptions options;
  public Database store;
  public Ownership ownership;

  @BeforeAll
  void startServer() {
    server = LocalPostgres.start();
  }

  @AfterAll
  void stopServer() {
    server.close();
  }

  @BeforeEach
  void storeWorker() throws StoreException {
    options =
        NodeOptions.loopback("a")
            .withCluster(UUID.randomUUID().toString())
            .withStore(server.url())
            .withStoreTimeout(PATIENCE);
    store = connect(options);
    store.nodes().choose(new Side(1, Set.of(A, B)));
    ownership = store.open(List.of(opening(Ownership.unopened(SHARD), A))).getFirst();
    write(store, 0, "one");
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  public <T extends AutoCloseable> T closeLater(T resource) {
    opened.push(resource);
    return resource;
  }

  Database connect(NodeOptions node) throws StoreException {
    return closeLater(Databases.open(node).orElseThrow());
  }

  /** For a test that waits for a time limit. It has to repeat each call that must succeed. */
  Database connectImpatiently(NodeOptions node) {
    return eventually()
        .until(() -> connect(node.withStoreTimeout(Duration.ofSeconds(2))), _ -> true);
  }

  /** An application's pool with one connection. */
  HikariDataSource pool(String url) {
    var pool = closeLater(new HikariDataSource());
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(1);
    return pool;
  }

  Change.Result write(Database node, long base, String state) throws StoreException {
    return node.commit(List.of(put(ownership, "x", base, state))).getFirst();
  }

  public Row read(Database node) throws StoreException {
    return node.load(List.of(new Load(ownership, name("x"), false))).getFirst();
  }

  /** Completes with the call's failure, or with null. */
  public static CompletableFuture<StoreException> inBackground(ThrowingCallable call) {
    return CompletableFuture.supplyAsync(() -> failureOf(call), Thread::startVirtualThread);
  }

  static ConditionFactory eventually() {
    return await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .pollInSameThread()
        .ignoreExceptionsMatching(e -> e instanceof StoreException || e instanceof SQLException);
  }
}
