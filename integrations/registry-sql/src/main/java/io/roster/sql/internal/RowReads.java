package io.roster.sql.internal;

import com.google.common.collect.Multimaps;
import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.WorkerStore.Load;
import io.roster.sql.internal.backend.Backend;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.Columns;
import io.roster.sql.internal.backend.RowPatches;
import io.roster.sql.internal.backend.SqlRequest;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;

/** Reads rows with their patches, in at most three requests for a batch. */
record RowReads(Backend.Session session, ClusterKey cluster) {
  /** The lowest limit, which reads only the sizes. */
  static final int MARK_BYTES = 4;

  /** A row without its kept states. It is whole only if its {@code bytes} are within the limit. */
  record Found(Row row, long bytes, boolean hasKept) {
    static Found read(ResultSet row) throws SQLException {
      var args = Columns.bytes(row, 4).orElse(ByteString.EMPTY);
      return new Found(
          new Row(row.getLong(1), Columns.bytes(row, 3), args, List.of()),
          row.getInt(2),
          row.getBoolean(5));
    }
  }

  List<Found> find(List<Load> loads, int bytesMax) throws SQLException {
    var typeKeys = new HashMap<String, Long>();
    var keys = new ArrayList<List<Object>>(loads.size());
    for (Load load : loads) {
      Long typeKey = typeKeys.computeIfAbsent(load.ownership().type(), cluster::typeKey);
      keys.add(
          List.of(
              typeKey,
              load.name().value(),
              load.ownership().shard().index(),
              load.withKept() ? 1 : 0,
              bytesMax));
    }
    var found = new ArrayList<>(session.batch(SqlRequest.LOAD, Found::read, cluster.id(), keys));
    List<Integer> marked =
        IntStream.range(0, found.size())
            .filter(i -> RowPatches.isMark(found.get(i).row.state()))
            .boxed()
            .toList();
    if (!marked.isEmpty()) {
      addSizes(found, keys, marked);
      addPatches(found, keys, marked.stream().filter(i -> found.get(i).bytes <= bytesMax).toList());
    }
    return found;
  }

  private void addSizes(List<Found> found, List<List<Object>> keys, List<Integer> positions)
      throws SQLException {
    var items = positions.stream().map(i -> keys.get(i).subList(0, 2)).toList();
    var sizes =
        session.batch(SqlRequest.PATCH_BYTES, it -> it.getLong(1), cluster.id(), items).iterator();
    for (int i : positions) {
      Found mark = found.get(i);
      found.set(i, new Found(mark.row, mark.bytes + sizes.next(), mark.hasKept));
    }
  }

  private void addPatches(List<Found> found, List<List<Object>> keys, List<Integer> positions)
      throws SQLException {
    session.allow(positions.stream().mapToLong(i -> found.get(i).bytes).sum());
    var items =
        positions.stream().map(i -> List.of(keys.get(i).get(0), keys.get(i).get(1), i)).toList();
    var pieces =
        Multimaps.index(
            session.batch(SqlRequest.PATCHED_ROW, RowPatches.Piece::read, cluster.id(), items),
            RowPatches.Piece::request);
    for (int i : positions) {
      Found mark = found.get(i);
      found.set(
          i, new Found(RowPatches.join(pieces.get(i), mark.row.args()), mark.bytes, mark.hasKept));
    }
  }
}
