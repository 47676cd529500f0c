package io.roster.sql.internal.postgres;

import com.google.common.collect.ObjectArrays;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.Backend.Marked;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.MarkRequest;
import io.roster.sql.internal.backend.Schemas;
import io.roster.sql.internal.backend.SqlRequest;
import java.lang.reflect.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Calls functions on one connection. The driver prepares repeated statements on the server. */
public record PostgresSession(
    Connection connection,
    Watchdog.Watch watch,
    PostgresTransactions transactions,
    StuckLocks stuckLocks)
    implements Backend.Session {

  /** The slowest transfer that succeeds: 4 MB a second. */
  private static final int BYTES_PER_MILLI = 4_000;

  @Override
  public <T> List<T> query(SqlRequest request, Backend.Reader<T> reader, Object... parameters)
      throws SQLException {
    String sql =
        request.postgresStatement().orElseGet(() -> call(request.postgresFunction(), parameters));
    return run(
        request.awaitsStandby() ? transactions.awaitingStandby(sql) : sql, reader, parameters);
  }

  /** Passes each column as an array, which the driver sends in binary. */
  @Override
  public <T> List<T> batch(
      SqlRequest request, Backend.Reader<T> reader, long cluster, List<List<Object>> items)
      throws SQLException {
    if (items.isEmpty()) {
      return List.of();
    }
    var parameters = new Object[1 + items.getFirst().size()];
    parameters[0] = cluster;
    for (int column = 0; column < items.getFirst().size(); column++) {
      var values =
          (Object[]) Array.newInstance(items.getFirst().get(column).getClass(), items.size());
      for (int i = 0; i < values.length; i++) {
        values[i] = items.get(i).get(column);
      }
      parameters[1 + column] = values;
    }
    return query(request, reader, parameters);
  }

  @Override
  public Optional<Long> query(MarkRequest request, MarkRequest.Mark mark) throws SQLException {
    String sql = request.postgresStatement();
    return run(sql, row -> row.getLong(1), mark.parameters()).stream().findAny();
  }

  @Override
  public Optional<Marked<List<Change.Result>>> commit(MarkRequest.Mark mark, List<Change> changes)
      throws SQLException {
    var commit = new PostgresCommit(changes);
    allow(commit.bytes());
    boolean onlyUpdates = commit.onlyUpdates();
    if (onlyUpdates && changes.size() == 1) {
      Object[] update = PostgresUpdates.parameters(mark.cluster(), changes.getFirst());
      List<Long> advanced =
          run(
              PostgresUpdates.ONE,
              row -> row.getLong(1),
              ObjectArrays.concat(mark.parameters(), update, Object.class));
      if (!advanced.isEmpty()) {
        return Optional.of(new Marked<>(List.of(Change.Result.COMMITTED), advanced.getFirst()));
      }
      allow(commit.bytes());
    }
    Backend.Reader<Marked<List<Change.Result>>> reader =
        row -> new Marked<>(commit.results((Integer[]) row.getArray(1).getArray()), row.getLong(2));
    Object[] parameters =
        ObjectArrays.concat(mark.parameters(), commit.parameters(mark.cluster()), Object.class);
    String sql =
        onlyUpdates && changes.size() > 1 ? PostgresUpdates.BATCH : MarkRequest.POSTGRES_COMMIT;
    // It advances the mark, so even a repeat that changes nothing waits for a synchronous standby.
    return run(sql, reader, parameters).stream().findAny();
  }

  @Override
  public List<Integer> insert(ClusterKey cluster, List<Imported> workers, int shardsPerType)
      throws SQLException {
    allow(workers.stream().mapToLong(Imported::bytes).sum());
    Object[] parameters = PostgresInsert.parameters(cluster, workers, shardsPerType);
    checkSchema();
    return run(transactions.awaitingStandby(PostgresInsert.SQL), row -> row.getInt(1), parameters);
  }

  @Override
  public void checkSchema() throws SQLException {
    var _ =
        Schemas.requireUsable(
            Schemas.POSTGRES_VERSIONS, sql -> run(sql, row -> row.getInt(1)).getFirst());
  }

  @Override
  public void allow(long bytes) {
    watch.addMillis(bytes / BYTES_PER_MILLI);
  }

  @Override
  public Set<ShardId> stuck(long cluster, List<ShardId> shards) throws SQLException {
    return stuckLocks.among(this, cluster, shards);
  }

  private static String call(String function, Object[] parameters) {
    return "SELECT * FROM " + function + "(?" + ",?".repeat(parameters.length - 1) + ")";
  }

  <T> List<T> run(String sql, Backend.Reader<T> reader, Object... parameters) throws SQLException {
    List<T> rows = transactions.run(connection, sql, reader, parameters);
    watch.renew();
    return rows;
  }
}
