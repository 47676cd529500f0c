package io.roster.bench.pekko;

import com.typesafe.config.Config;
import io.roster.bench.load.BenchStore;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.scaladsl.DurableStateStore;
import org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * A persistence plugin that sends all waiting reads, or writes, in one statement. Pekko has none
 * that does, so this is its best case. It stores only counters, and any error ends the JVM. Each
 * entity has at most one request in the queues.
 */
public final class BatchingStore
    implements DurableStateStoreProvider, DurableStateUpdateStore<Object> {

  private static final String SELECT =
      """
      SELECT persistence_id, revision, state_payload FROM durable_state
      WHERE persistence_id = ANY (?)
      """;

  private static final String UPSERT =
      """
      INSERT INTO durable_state AS stored
        (persistence_id, revision, state_payload, global_offset, state_serial_id, state_timestamp)
      SELECT id, revision, state, 0, 0, 0
      FROM unnest(?::text[], ?::int8[], ?::bytea[]) AS batch(id, revision, state)
      ON CONFLICT (persistence_id) DO UPDATE
      SET revision = excluded.revision, state_payload = excluded.state_payload
      WHERE stored.revision + 1 = excluded.revision
      """;

  private static final GetObjectResult<Object> NEW = new GetObjectResult<>(Option.empty(), 0);

  private record Select(String id, CompletableFuture<GetObjectResult<Object>> result) {}

  private record Upsert(
      String id, long revision, DurableCounter.State state, CompletableFuture<Done> result) {}

  private interface Statement<R> {

    void execute(PreparedStatement prepared, List<R> requests) throws SQLException;
  }

  private final BlockingQueue<Select> selects = new LinkedBlockingQueue<>();
  private final BlockingQueue<Upsert> upserts = new LinkedBlockingQueue<>();

  /** Pekko calls it with the plugin's section of the configuration. */
  public BatchingStore(ExtendedActorSystem system, Config config) {
    // The same buffer as in Roster's connections.
    String url = BenchStore.with(config.getString("url"), "maxSendBufferSize", "131072");
    Thread.ofPlatform().daemon().start(() -> drain(url, SELECT, selects, BatchingStore::select));
    Thread.ofPlatform().daemon().start(() -> drain(url, UPSERT, upserts, BatchingStore::upsert));
  }

  private static <R> void drain(
      String url, String sql, BlockingQueue<R> queue, Statement<R> statement) {
    try (var connection = DriverManager.getConnection(url);
        var settings = connection.createStatement();
        var prepared = connection.prepareStatement(sql)) {
      // A plan that was made for the empty table would scan it.
      settings.execute("SET enable_seqscan = off");
      var requests = new ArrayList<R>();
      while (true) {
        requests.add(queue.take());
        queue.drainTo(requests);
        statement.execute(prepared, requests);
        requests.clear();
      }
    } catch (SQLException | InterruptedException e) {
      System.err.println("the batching plugin has failed: " + e);
      System.exit(1);
    }
  }

  private static void select(PreparedStatement prepared, List<Select> requests)
      throws SQLException {
    prepared.setObject(1, requests.stream().map(Select::id).toArray(String[]::new));
    var stored = new HashMap<String, GetObjectResult<Object>>();
    try (var rows = prepared.executeQuery()) {
      while (rows.next()) {
        var state = Option.<Object>apply(DurableCounter.State.decode(rows.getBytes(3)));
        stored.put(rows.getString(1), new GetObjectResult<>(state, rows.getLong(2)));
      }
    }
    requests.forEach(select -> select.result().complete(stored.getOrDefault(select.id(), NEW)));
  }

  private static void upsert(PreparedStatement prepared, List<Upsert> requests)
      throws SQLException {
    prepared.setObject(1, requests.stream().map(Upsert::id).toArray(String[]::new));
    prepared.setObject(2, requests.stream().mapToLong(Upsert::revision).toArray());
    prepared.setObject(3, requests.stream().map(u -> u.state().encode()).toArray(byte[][]::new));
    if (prepared.executeUpdate() != requests.size()) {
      throw new SQLException("expected each row to have the previous revision");
    }
    requests.forEach(upsert -> upsert.result().complete(Done.getInstance()));
  }

  @Override
  public Future<GetObjectResult<Object>> getObject(String id) {
    var select = new Select(id, new CompletableFuture<>());
    selects.add(select);
    return FutureConverters.asScala(select.result());
  }

  @Override
  public Future<Done> upsertObject(String id, long revision, Object state, String tag) {
    var upsert = new Upsert(id, revision, (DurableCounter.State) state, new CompletableFuture<>());
    upserts.add(upsert);
    return FutureConverters.asScala(upsert.result());
  }

  @Override
  @SuppressWarnings("deprecation") // the interface requires it
  public Future<Done> deleteObject(String id) {
    return deleteObject(id, 0);
  }

  @Override
  public Future<Done> deleteObject(String id, long revision) {
    throw new UnsupportedOperationException("counters are never deleted");
  }

  @Override
  public DurableStateStore<Object> scaladslDurableStateStore() {
    return this;
  }

  /** Entities use only the Scala interface. */
  @Override
  public org.apache.pekko.persistence.state.javadsl.@Nullable DurableStateStore<Object>
      javadslDurableStateStore() {
    return null;
  }
}
