package io.roster.sql.internal;

import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import java.lang.reflect.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Calls functions on one connection. The driver prepares repeated statements on the server. */
record PostgresSession(Connection connection, LongConsumer allowBytes) implements Backend.Session {

  @Override
  public <T> List<T> query(SqlRequest request, Backend.Reader<T> reader, Object... parameters)
      throws SQLException {
    return call(request.postgresFunction(), reader, parameters);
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
  public List<Change.Result> commit(ClusterKey cluster, List<Change> changes) throws SQLException {
    var commit = new PostgresCommit(changes);
    allow(commit.bytes());
    Backend.Reader<Integer[]> problems = row -> (Integer[]) row.getArray(1).getArray();
    return commit.results(
        call(PostgresCommit.FUNCTION, problems, commit.parameters(cluster)).getFirst());
  }

  @Override
  public List<Integer> insert(ClusterKey cluster, List<Imported> workers, int shardsPerType)
      throws SQLException {
    allow(workers.stream().mapToLong(Imported::bytes).sum());
    Object[] parameters = PostgresInsert.parameters(cluster, workers, shardsPerType);
    return run(PostgresInsert.SQL, row -> row.getInt(1), parameters);
  }

  @Override
  public void allow(long bytes) {
    allowBytes.accept(bytes);
  }

  private <T> List<T> call(String function, Backend.Reader<T> reader, Object[] parameters)
      throws SQLException {
    String sql = "SELECT * FROM " + function + "(?" + ",?".repeat(parameters.length - 1) + ")";
    return run(sql, reader, parameters);
  }

  private <T> List<T> run(String sql, Backend.Reader<T> reader, Object[] parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        var result = new ArrayList<T>();
        reader.readAll(rows, result);
        return result;
      }
    }
  }
}
