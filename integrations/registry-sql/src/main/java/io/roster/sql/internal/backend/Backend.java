package io.roster.sql.internal.backend;

import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The connections to one database, and its dialect. Thread-safe. */
public interface Backend extends AutoCloseable {

  /** Heartbeats have a connection of their own. */
  enum Access {
    READ,
    WRITE,
    HEARTBEAT
  }

  /** Requests on one connection. */
  interface Work<T> {
    T run(Session session) throws SQLException;
  }

  /** Converts the current row. */
  interface Reader<T> {
    T read(ResultSet row) throws SQLException;

    default void readAll(ResultSet rows, List<T> into) throws SQLException {
      while (rows.next()) {
        into.add(read(rows));
      }
    }
  }

  /** The result of a write, and the value that the node's mark has after it. */
  record Marked<T>(T result, long mark) {}

  /** A connection during one call. Each request is atomic. */
  interface Session {

    <T> List<T> query(SqlRequest request, Reader<T> reader, Object... parameters)
        throws SQLException;

    /**
     * Runs a request for each item, in their order.
     *
     * @param items the parameters after the cluster: strings, integers, longs or byte arrays
     */
    <T> List<T> batch(SqlRequest request, Reader<T> reader, long cluster, List<List<Object>> items)
        throws SQLException;

    /** Returns the request's one value, if it has one. */
    Optional<Long> query(MarkRequest request, MarkRequest.Mark mark) throws SQLException;

    /**
     * Applies all changes and advances the mark. Does nothing if it throws a {@linkplain
     * Backend#isRefusal refusal}, or if the mark is missing, and then returns empty.
     */
    Optional<Marked<List<Change.Result>>> commit(MarkRequest.Mark mark, List<Change> changes)
        throws SQLException;

    /** Creates the workers that do not exist, all or none. Returns their indexes. */
    List<Integer> insert(ClusterKey cluster, List<Imported> workers, int shardsPerType)
        throws SQLException;

    /** Throws if a newer Roster has locked this one out of the tables. */
    void checkSchema() throws SQLException;

    /** Those of the shards for whose locks a request would probably wait in vain. */
    default Set<ShardId> stuck(long cluster, List<ShardId> shards) throws SQLException {
      return Set.of();
    }

    /** Extends the call's time limit for the transfer of so many bytes. */
    void allow(long bytes);
  }

  /** Runs the work within a time limit. If a statement fails, its exception is the cause. */
  <T> T call(Access access, Work<T> work) throws StoreException;

  /** Whether the data of a statement, and not the state of the database, made it fail. */
  boolean isRefusal(SQLException failure);

  String location();

  List<String> warnings() throws StoreException;

  @Override
  void close();
}
