package io.roster.sql.internal.sqlite;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static io.roster.node.fleet.internal.store.Change.Result.CONFLICT;
import static io.roster.node.fleet.internal.store.Change.Result.FENCED;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.Columns;
import io.roster.sql.internal.backend.IndexColumns;
import io.roster.sql.internal.backend.RowPatches;
import io.roster.sql.internal.backend.SqlRequest;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies one batch of changes or inserts in a transaction that holds SQLite's write lock. */
final class SqliteCommit {

  private static final String ROW = " WHERE type_key = ?1 AND name = ?2";
  private static final String DELETE_KEPT = "DELETE FROM roster_kept" + ROW + " AND cluster = ?3";

  private static final String HAS_PATCHES =
      "(length(state) = 4 AND state IN (x'00726f77', x'0064656c'))";

  /** It writes to no index, so it applies only if the due time and the labels stay. */
  private static final String UPDATE =
      "UPDATE roster_workers SET version = ?3 + 1, state = ?4, deleted = ?5, derived = ?8"
          + ROW
          + " AND version = ?3 AND typeof(state) = 'blob' AND due IS nullif(?6, 0) AND labels IS ?7"
          + " AND NOT "
          + HAS_PATCHES;

  private static final String UPSERT =
      """
      INSERT INTO roster_workers (type_key, name, version, state, deleted, due, labels, generation, derived)
      VALUES (?1, ?2, ?3, ?4, ?5, nullif(?6, 0), ?7, ?8, ?9) ON CONFLICT DO UPDATE
      SET version = ?3, state = ?4, deleted = ?5, due = nullif(?6, 0), labels = ?7, generation = ?8,
        derived = iif(?9 = '', derived, ?9)
      """;

  private final SqliteSession session;
  private final ClusterKey cluster;
  private final Map<String, Long> added = new HashMap<>();

  /** The generation of the rows that this batch creates; zero until it is needed. */
  private long generation;

  private record Stored(
      long type,
      String name,
      long version,
      long generation,
      boolean hasState,
      @Nullable String labels,
      boolean hasPatches) {
    boolean isAbsentOr(long base) {
      return version == 0 || version == base;
    }
  }

  SqliteCommit(SqliteSession session, ClusterKey cluster) {
    this.session = session;
    this.cluster = cluster;
  }

  List<Change.Result> apply(List<Change> changes) throws SQLException {
    var held = new HashSet<Ownership>();
    for (ShardId shard : changes.stream().map(it -> it.ownership().shard()).distinct().toList()) {
      held.addAll(
          session.query(
              SqlRequest.HEADERS, Columns::ownership, cluster.id(), shard.name(), shard.index()));
    }
    var results = new ArrayList<Change.Result>(changes.size());
    for (Change change : changes) {
      results.add(held.contains(change.ownership()) ? apply(change) : FENCED);
    }
    storeCounts();
    return results;
  }

  /** Returns the indexes of the workers that it has created. */
  List<Integer> insert(List<Imported> workers) throws SQLException {
    var created = new ArrayList<Integer>();
    for (int i = 0; i < workers.size(); i++) {
      if (insert(workers.get(i))) {
        created.add(i);
      }
    }
    storeCounts();
    return created;
  }

  private boolean insert(Imported worker) throws SQLException {
    long type = cluster.typeKey(worker.type());
    String name = worker.name().value();
    Stored before = find(type, name);
    if (before.hasState() || (worker.args().isPresent() && !declare(type, worker))) {
      return false;
    }
    if (worker.state().isPresent()) {
      long version = before.version() + Imported.VERSION_STEP;
      store(before, version, worker.state().get(), IndexColumns.of(worker));
    }
    if (worker.args().isEmpty()) {
      added.merge(worker.type(), 1L, Long::sum);
    }
    for (Kept kept : worker.kept()) {
      session.query(SqlRequest.KEEP, Columns::ignore, Columns.of(cluster, kept));
    }
    return true;
  }

  private boolean declare(long type, Imported worker) throws SQLException {
    Ownership ownership = worker.newHeader(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
    int rows =
        session.update(
            SqlRequest.DECLARE.sqliteStatements().getFirst(),
            cluster.id(),
            ownership.shard().name(),
            ownership.shard().index(),
            ownership.type(),
            type,
            ownership.generation(),
            ownership.term(),
            worker.args().orElseThrow().toByteArray());
    return rows > 0;
  }

  private void storeCounts() throws SQLException {
    for (var count : added.entrySet()) {
      session.update(
          "INSERT INTO roster_counts VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET ids = ids + ?3",
          cluster.id(),
          count.getKey(),
          count.getValue());
    }
  }

  private Change.Result apply(Change change) throws SQLException {
    long type = cluster.typeKey(change.ownership().type());
    return switch (change.kind()) {
      case CONFIRM -> COMMITTED;
      case PUT -> put(type, change);
      case ERASE -> erase(type, change);
      case DELETE -> delete(type, change);
    };
  }

  private Change.Result put(long type, Change change) throws SQLException {
    String name = change.name().value();
    var index = IndexColumns.of(change);
    if (change.base() == 0 || change.patch().isPresent() || !update(type, change, index)) {
      Stored before = find(type, name);
      if (before.version() != change.base()) {
        return repeated(before, change);
      }
      storePatches(before, change);
      store(before, change.base() + 1, RowPatches.inRow(change), index);
      count(change, before.hasState() ? 0 : 1);
    }
    for (String id : change.merged()) {
      session.update(DELETE_KEPT + " AND id = ?4", type, name, cluster.id(), id);
    }
    return COMMITTED;
  }

  private void storePatches(Stored row, Change change) throws SQLException {
    if (change.isWhole() && row.hasPatches()) {
      session.update("DELETE FROM roster_patches" + ROW, row.type(), row.name());
    } else if (!change.isWhole() && !row.hasPatches()) {
      session.update(
          "INSERT INTO roster_patches SELECT type_key, version, name, state FROM roster_workers"
              + ROW,
          row.type(),
          row.name());
    }
    if (change.patch().isPresent()) {
      session.update(
          "INSERT INTO roster_patches VALUES (?1, ?2, ?3, ?4)",
          row.type(),
          change.base() + 1,
          row.name(),
          RowPatches.beside(change).toByteArray());
    }
  }

  private boolean update(long type, Change put, IndexColumns index) throws SQLException {
    int rows =
        session.update(
            UPDATE,
            type,
            put.name().value(),
            put.base(),
            put.state().toByteArray(),
            RowBytes.isDeleted(put.state()),
            index.dueMillis(),
            index.labelsText(),
            index.view());
    return rows > 0;
  }

  private void store(Stored row, long version, ByteString state, IndexColumns index)
      throws SQLException {
    String labels = index.labelsText();
    session.update(
        UPSERT,
        row.type(),
        row.name(),
        version,
        state.toByteArray(),
        RowBytes.isDeleted(state),
        index.dueMillis(),
        labels,
        row.hasState() ? row.generation() : generation(),
        index.view());
    if (!Objects.equals(labels, row.labels())) {
      deleteLabels(row);
      for (String label : index.labels()) {
        session.update(
            "INSERT INTO roster_labels VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO NOTHING",
            row.type(),
            row.name(),
            label,
            cluster.id());
      }
    }
  }

  private void deleteLabels(Stored row) throws SQLException {
    if (row.labels() != null) {
      session.update("DELETE FROM roster_labels" + ROW, row.type(), row.name());
    }
  }

  private Change.Result erase(long type, Change change) throws SQLException {
    String name = change.name().value();
    Stored before = find(type, name);
    if (!before.isAbsentOr(change.base())) {
      return repeated(before, change);
    }
    storePatches(before, change);
    session.update(
        "REPLACE INTO roster_workers (type_key, name, version, generation) VALUES (?1, ?2, ?3, 0)",
        type,
        name,
        change.base() + 1);
    deleteLabels(before);
    session.update(DELETE_KEPT, type, name, cluster.id());
    count(change, before.hasState() ? -1 : 0);
    return COMMITTED;
  }

  private Change.Result delete(long type, Change change) throws SQLException {
    String name = change.name().value();
    Stored before = find(type, name);
    if (!before.isAbsentOr(change.base()) && !change.ownership().shard().isDeclared()) {
      return CONFLICT;
    }
    count(change, before.hasState() ? -1 : 0);
    session.update("DELETE FROM roster_workers" + ROW, type, name);
    deleteLabels(before);
    session.update(DELETE_KEPT, type, name, cluster.id());
    Ownership ownership = change.ownership();
    if (ownership.shard().isDeclared()) {
      session.query(
          SqlRequest.REMOVE,
          Columns::ignore,
          cluster.id(),
          ownership.shard().name(),
          ownership.generation());
    }
    return COMMITTED;
  }

  private static Change.Result repeated(Stored row, Change change) {
    return row.version() == change.base() + 1 ? COMMITTED : CONFLICT;
  }

  private Stored find(long type, String name) throws SQLException {
    List<Stored> rows =
        session.query(
            "SELECT version, generation, typeof(state) = 'blob', labels, "
                + HAS_PATCHES
                + " FROM roster_workers"
                + ROW,
            row ->
                new Stored(
                    type,
                    name,
                    row.getLong(1),
                    row.getLong(2),
                    row.getBoolean(3),
                    row.getString(4),
                    row.getBoolean(5)),
            type,
            name);
    return rows.isEmpty() ? new Stored(type, name, 0, 0, false, null, false) : rows.getFirst();
  }

  private long generation() throws SQLException {
    if (generation == 0) {
      String next =
          "UPDATE roster_clusters SET generations = generations + 1 WHERE id = ?1 RETURNING generations";
      generation = session.query(next, row -> row.getLong(1), cluster.id()).getFirst();
    }
    return generation;
  }

  private void count(Change change, long ids) {
    if (ids != 0 && !change.ownership().shard().isDeclared()) {
      added.merge(change.ownership().type(), ids, Long::sum);
    }
  }
}
