package io.roster.sql.internal.postgres;

import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.Columns;
import io.roster.sql.internal.backend.IndexColumns;
import io.roster.sql.internal.backend.MarkRequest;
import io.roster.sql.internal.backend.Schemas;
import java.util.Objects;

/**
 * Cheaper statements for a commit that only replaces states. They make the checks of {@code
 * roster_commit}, lock in its order, and leave every other case to it. Their first parameters are
 * those of a mark.
 */
final class PostgresUpdates {

  /**
   * Has the parameters and the result of {@link MarkRequest#POSTGRES_COMMIT}. If it misses a row,
   * it calls the function, for which the updated rows are repeats.
   *
   * <p>{@code ANY} leaves the planner only a lookup for each row. With an equality, it could scan
   * the whole index while the table is small, and keep that plan.
   */
  static final String BATCH =
      expand(
          """
          , a AS NOT MATERIALIZED (SELECT ?::int8 AS cluster, ?::text[] AS shard, ?::int4[] AS part, ?::int8[] AS type_key,
            ?::int8[] AS generation, ?::int8[] AS epoch, ?::text[] AS owner, ?::int4[] AS inserts, ?::int4[] AS lease,
            ?::int4[] AS kind, ?::text[] AS name, ?::int8[] AS base, ?::bytea[] AS state, ?::int8[] AS due,
            ?::text[] AS labels, ?::int4[] AS merged_by, ?::text[] AS derived),
          updated AS (
            {update} FROM a, (SELECT unnest(lease) AS lease, unnest(name) AS name, unnest(base) AS base,
              unnest(state) AS state, unnest(due) AS due, unnest(labels) AS labels, unnest(derived) AS derived FROM a) k
            WHERE w.type_key = ANY (ARRAY[a.type_key[k.lease]]) AND {applies} AND (
              SELECT count(*) = (SELECT cardinality(part) FROM a)
              FROM (SELECT cluster, unnest(shard) AS shard, unnest(part) AS part, unnest(generation) AS generation,
                unnest(epoch) AS epoch, unnest(owner) AS owner FROM a) k, LATERAL (SELECT FROM {held}) l)
            RETURNING 1),
          done AS MATERIALIZED (
            SELECT CASE WHEN (SELECT count(*) FROM updated) = cardinality(kind) THEN '{}'
              WHEN {marked} THEN roster_commit(cluster, shard, part, type_key, generation, epoch, owner, inserts,
                lease, kind, name, base, state, due, labels, merged_by, derived) END AS problems FROM a)
          {advance} FROM done, given g WHERE {present} RETURNING problems, ids
          """);

  /** Returns the mark if it has updated the row. Otherwise the general statement has to follow. */
  static final String ONE =
      expand(
          """
          , k AS NOT MATERIALIZED (SELECT id AS cluster, ?::text AS shard, ?::int4 AS part, ?::int8 AS type_key,
            ?::int8 AS generation, ?::int8 AS epoch, ?::text AS owner, ?::text AS name, ?::int8 AS base, ?::bytea AS state,
            ?::int8 AS due, nullif(?::text, '') AS labels, nullif(?::text, '') AS derived FROM given),
          updated AS (
            {update} FROM k WHERE w.type_key = k.type_key AND {applies} AND EXISTS (SELECT FROM k, {held}) RETURNING 1)
          {advance} FROM given g WHERE {present} AND EXISTS (TABLE updated) RETURNING ids
          """);

  private PostgresUpdates() {}

  /** For {@link #ONE}. A null has no type, and the driver prepares again when a type changes. */
  static Object[] parameters(ClusterKey cluster, Change update) {
    Ownership ownership = update.ownership();
    var index = IndexColumns.of(update);
    return new Object[] {
      ownership.shard().name(),
      ownership.shard().index(),
      cluster.typeKey(ownership.type()),
      ownership.generation(),
      ownership.term(),
      Columns.owner(ownership),
      update.name().value(),
      update.base(),
      update.state().toByteArray(),
      index.dueMillis(),
      Objects.toString(index.labelsText(), ""),
      Objects.toString(index.view(), "")
    };
  }

  /** The two excluded states are those of a row in {@code roster_patches}. */
  private static String expand(String sql) {
    return MarkRequest.expand(
        sql.replace(
                "{update}",
                "UPDATE roster_workers w SET version = k.base + 1, state = k.state, due = nullif(k.due, 0), derived = k.derived")
            .replace(
                "{applies}",
                """
                w.name = k.name AND w.version = k.base AND w.labels IS NOT DISTINCT FROM k.labels
                AND w.state <> decode('00726f77', 'hex') AND w.state <> decode('0064656c', 'hex')
                AND NOT EXISTS (SELECT FROM roster_schema WHERE version > %s) AND {marked}
                """
                    .formatted(Schemas.VERSION))
            .replace(
                "{held}",
                """
                roster_shards s WHERE s.cluster = k.cluster AND s.part = k.part AND s.name = k.shard
                AND s.generation = k.generation AND s.epoch = k.epoch AND s.owner = k.owner FOR NO KEY UPDATE OF s
                """));
  }
}
