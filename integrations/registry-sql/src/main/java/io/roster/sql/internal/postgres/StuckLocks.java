package io.roster.sql.internal.postgres;

import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.TimeLimits;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Finds and frees the locks of nodes that vanished during a request. Thread-safe.
 *
 * <p>A backend that lacks the last bytes of a request holds its locks while it waits for them. The
 * server's timeouts for statements and idle transactions do not cover that wait, and keepalives do
 * not pass a proxy.
 */
final class StuckLocks {

  private static final Logger LOG = Loggers.of(StuckLocks.class);

  /** The server hides when the transaction of another user began. */
  private static final String LOCKED_SHARDS =
      """
      SELECT k.name, k.part FROM unnest(?::text[], ?::int4[]) AS k (name, part)
      WHERE (SELECT s.xmax FROM roster_shards s WHERE s.cluster = ? AND s.part = k.part AND s.name = k.name)
        = ANY (ARRAY(SELECT backend_xid FROM pg_stat_activity
          WHERE (xact_start > now() - ? * interval '1 ms') IS NOT TRUE))\
      """;

  /** The pattern matches the requests of nodes that set no mark. */
  private static final String END_ABANDONED =
      """
      SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity
      WHERE datname = current_database() AND pg_has_role(usesysid, 'USAGE') AND backend_xid IS NOT NULL
        AND wait_event_type = 'Client' AND query_start < now() - ? * interval '1 ms'
        AND (starts_with(query, ?) OR query ~ '^SELECT [*] FROM roster_[a-z]+[(][$]1')\
      """;

  private final TimeLimits limits;
  private final AtomicBoolean isSuspected = new AtomicBoolean();

  StuckLocks(TimeLimits limits) {
    this.limits = limits;
  }

  /** Those of the shards that a transaction has locked for much longer than a commit takes. */
  Set<ShardId> among(PostgresSession session, long cluster, List<ShardId> shards)
      throws SQLException {
    List<ShardId> locked =
        ifPermitted(
            session,
            LOCKED_SHARDS,
            row -> new ShardId(row.getString(1), row.getInt(2)),
            shards.stream().map(ShardId::name).toArray(String[]::new),
            shards.stream().mapToInt(ShardId::index).toArray(),
            cluster,
            limits.timeout().dividedBy(6).toMillis());
    if (!locked.isEmpty()) {
      suspect();
    }
    return Set.copyOf(locked);
  }

  void suspect() {
    isSuspected.set(true);
  }

  /** Ends the backends that have waited for a node for longer than the timeout. They roll back. */
  void freeIfSuspected(PostgresSession session) throws SQLException {
    if (isSuspected.compareAndSet(true, false)) {
      long millis = limits.timeout().toMillis();
      ifPermitted(session, END_ABANDONED, row -> row.getInt(1), millis, PostgresTransactions.MARK)
          .forEach(
              pid -> LOG.warn("store: ended backend {}: it held locks for a silent node", pid));
    }
  }

  private static <T> List<T> ifPermitted(
      PostgresSession session, String query, Backend.Reader<T> reader, Object... values)
      throws SQLException {
    try {
      return session.run(query, reader, values);
    } catch (SQLException e) {
      if (PostgresErrors.has(e, PostgresErrors.NO_PRIVILEGE)) {
        return List.of();
      }
      throw e;
    }
  }
}
