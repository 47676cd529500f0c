package io.roster.sql.internal.sqlite;

import com.google.common.collect.ObjectArrays;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.MarkRequest;
import io.roster.sql.internal.backend.Schemas;
import io.roster.sql.internal.backend.SqlRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One connection to a SQLite file, with its prepared statements. Used by one thread at a time. */
final class SqliteSession implements Backend.Session, AutoCloseable {

  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  SqliteSession(Connection connection) {
    this.connection = connection;
  }

  @Override
  public <T> List<T> query(SqlRequest request, Backend.Reader<T> reader, Object... parameters)
      throws SQLException {
    return query(request.sqliteStatements(), reader, parameters);
  }

  @Override
  public Optional<Long> query(MarkRequest request, MarkRequest.Mark mark) throws SQLException {
    return query(request.sqliteStatements(), row -> row.getLong(1), mark.parameters()).stream()
        .findAny();
  }

  private <T> List<T> query(List<String> steps, Backend.Reader<T> reader, Object[] parameters)
      throws SQLException {
    List<T> rows = List.of();
    for (String sql : steps) {
      rows = query(sql, reader, parameters);
    }
    return rows;
  }

  <T> List<T> query(String sql, Backend.Reader<T> reader, Object... parameters)
      throws SQLException {
    PreparedStatement statement = bind(sql, parameters);
    var result = new ArrayList<T>();
    if (statement.execute()) {
      try (ResultSet rows = statement.getResultSet()) {
        reader.readAll(rows, result);
      }
    }
    statement.clearParameters();
    return result;
  }

  @Override
  public <T> List<T> batch(
      SqlRequest request, Backend.Reader<T> reader, long cluster, List<List<Object>> items)
      throws SQLException {
    var rows = new ArrayList<T>();
    for (List<Object> item : items) {
      rows.addAll(query(request, reader, ObjectArrays.concat((Object) cluster, item.toArray())));
    }
    return rows;
  }

  @Override
  public Optional<Backend.Marked<List<Change.Result>>> commit(
      MarkRequest.Mark mark, List<Change> changes) throws SQLException {
    Optional<Long> value = query(MarkRequest.ADVANCE, mark);
    return value.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Backend.Marked<>(
                new SqliteCommit(this, mark.cluster()).apply(changes), value.get()));
  }

  @Override
  public List<Integer> insert(ClusterKey cluster, List<Imported> workers, int shardsPerType)
      throws SQLException {
    return new SqliteCommit(this, cluster).insert(workers);
  }

  /** Each transaction begins with this, because a newer node may have migrated the tables. */
  @Override
  public void checkSchema() throws SQLException {
    var _ =
        Schemas.requireUsable(
            Schemas.SQLITE_VERSIONS, sql -> query(sql, row -> row.getInt(1)).getFirst());
  }

  /** Only the wait for the lock has a time limit. */
  @Override
  public void allow(long bytes) {}

  /** Returns the number of changed rows. */
  int update(String sql, @Nullable Object... parameters) throws SQLException {
    PreparedStatement statement = bind(sql, parameters);
    int rows = statement.executeUpdate();
    statement.clearParameters();
    return rows;
  }

  /** A statement may use only the first parameters. */
  private PreparedStatement bind(String sql, @Nullable Object[] parameters) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    int count = statement.getParameterMetaData().getParameterCount();
    for (int i = 0; i < count; i++) {
      statement.setObject(i + 1, parameters[i]);
    }
    return statement;
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException _) {
      // Nothing more can be done with it.
    }
  }
}
