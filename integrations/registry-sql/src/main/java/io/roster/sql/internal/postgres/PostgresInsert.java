package io.roster.sql.internal.postgres;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.IndexColumns;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The statement that inserts a batch of workers. It is not a function of the schema, so it needs no
 * new version of that. Like a commit, it locks the shards first and the counts last.
 */
final class PostgresInsert {

  /** Returns the indexes of the workers that it has created. */
  static final String SQL =
      """
      WITH given AS MATERIALIZED (SELECT ?::int8 AS cluster, ?::int8 AS generation, ?::int8 AS step,
        nextval('roster_serials') AS serial),
      locked AS MATERIALIZED (
        SELECT count(*) FROM given g, unnest(?::text[], ?::int4[]) AS k (name, part), LATERAL (
          SELECT FROM roster_shards s WHERE s.cluster = g.cluster AND s.part = k.part AND s.name = k.name
          FOR NO KEY UPDATE) l),
      item AS MATERIALIZED (
        SELECT u.* FROM locked, unnest(?::text[], ?::int8[], ?::text[], ?::bool[], ?::bytea[], ?::bool[], ?::bytea[],
          ?::int8[], ?::text[], ?::text[])
        WITH ORDINALITY AS u (type, type_key, name, is_declared, args, has_state, state, due, labels, derived, n)),
      declared AS (
        INSERT INTO roster_shards (cluster, name, part, type, type_key, generation, epoch, args)
        SELECT g.cluster, i.name, -1, i.type, i.type_key, g.generation, g.generation, i.args FROM given g, item i
        WHERE i.is_declared AND (SELECT true FROM roster_workers w
          WHERE w.type_key = i.type_key AND w.name = i.name AND w.state IS NOT NULL) IS NULL
        ON CONFLICT DO NOTHING RETURNING type_key, name),
      stored AS (
        INSERT INTO roster_workers AS w (type_key, name, version, generation, state, due, labels, derived)
        SELECT i.type_key, i.name, g.step, g.serial, i.state, nullif(i.due, 0), i.labels, i.derived FROM given g, item i
        WHERE i.has_state AND (NOT i.is_declared OR (i.type_key, i.name) IN (TABLE declared))
        ON CONFLICT (type_key, name) DO UPDATE
        SET version = w.version + excluded.version, generation = excluded.generation, state = excluded.state,
          due = excluded.due, labels = excluded.labels, derived = excluded.derived
        WHERE w.state IS NULL RETURNING type_key, name, labels),
      labelled AS (
        INSERT INTO roster_labels (cluster, type_key, name, label)
        SELECT g.cluster, s.type_key, s.name, unnest(s.labels::text[]) FROM given g, stored s ON CONFLICT DO NOTHING),
      created AS MATERIALIZED (
        SELECT n, type, type_key, name, is_declared FROM item
        WHERE (type_key, name) IN (TABLE declared UNION SELECT type_key, name FROM stored)),
      kept AS (
        INSERT INTO roster_kept (cluster, type, type_key, name, id, node, since_millis, base_hash, state, serial)
        SELECT g.cluster, c.type, c.type_key, c.name, k.id, k.node, k.since, k.base, k.state, nextval('roster_serials')
        FROM given g, unnest(?::int4[], ?::text[], ?::text[], ?::int8[], ?::int8[], ?::bytea[])
          WITH ORDINALITY AS k (n, id, node, since, base, state, age)
        JOIN created c ON c.n = k.n + 1 ORDER BY k.age ON CONFLICT DO NOTHING),
      counted AS (
        INSERT INTO roster_counts AS t (cluster, type, stripe, ids)
        SELECT g.cluster, c.type COLLATE "C", pg_backend_pid() % 64, count(*) FROM given g, created c
        WHERE NOT c.is_declared GROUP BY 1, 2 ORDER BY 2
        ON CONFLICT (cluster, type, stripe) DO UPDATE SET ids = t.ids + excluded.ids)
      SELECT n - 1 FROM created
      """;

  private PostgresInsert() {}

  static Object[] parameters(ClusterKey cluster, List<Imported> workers, int shardsPerType) {
    var shards = workers.stream().map(it -> it.shard(shardsPerType)).distinct().sorted().toList();
    List<Kept> kept = workers.stream().flatMap(it -> it.kept().stream()).toList();
    List<IndexColumns> indexes = workers.stream().map(IndexColumns::of).toList();
    return new Object[] {
      cluster.id(),
      ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
      Imported.VERSION_STEP,
      shards.stream().map(ShardId::name).toArray(String[]::new),
      shards.stream().mapToInt(ShardId::index).toArray(),
      workers.stream().map(Imported::type).toArray(String[]::new),
      workers.stream().mapToLong(it -> cluster.typeKey(it.type())).toArray(),
      workers.stream().map(it -> it.name().value()).toArray(String[]::new),
      workers.stream().map(it -> it.args().isPresent()).toArray(Boolean[]::new),
      workers.stream()
          .map(it -> it.args().orElse(ByteString.EMPTY).toByteArray())
          .toArray(byte[][]::new),
      workers.stream().map(it -> it.state().isPresent()).toArray(Boolean[]::new),
      workers.stream()
          .map(it -> it.state().orElse(ByteString.EMPTY).toByteArray())
          .toArray(byte[][]::new),
      indexes.stream().mapToLong(IndexColumns::dueMillis).toArray(),
      indexes.stream().map(IndexColumns::labelsText).toArray(String[]::new),
      indexes.stream().map(IndexColumns::view).toArray(String[]::new),
      IntStream.range(0, workers.size())
          .flatMap(i -> workers.get(i).kept().stream().mapToInt(_ -> i))
          .toArray(),
      kept.stream().map(Kept::id).toArray(String[]::new),
      kept.stream().map(it -> it.node().value()).toArray(String[]::new),
      kept.stream().mapToLong(Kept::sinceMillis).toArray(),
      kept.stream().mapToLong(Kept::baseHash).toArray(),
      kept.stream().map(it -> it.state().toByteArray()).toArray(byte[][]::new)
    };
  }
}
