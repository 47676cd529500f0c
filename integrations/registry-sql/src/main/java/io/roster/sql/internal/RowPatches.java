package io.roster.sql.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StateChange;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The format of {@code roster_patches}. A worker whose state column has only a {@linkplain
 * RowBytes#markOf mark} has its row there: whole at the lowest version, and then one {@linkplain
 * StateChange#encode patch} for each version up to the current one.
 */
final class RowPatches {

  /** The first version of the schema that has the table. */
  static final int SCHEMA = 3;

  private static final String FROM = " FROM roster_patches WHERE type_key = ? AND name = ?";

  /** One statement sees one version, also while the worker writes. */
  private static final String READ =
      "SELECT version, bytes"
          + FROM
          + " UNION ALL SELECT version + 1, state FROM roster_workers WHERE type_key = ? AND name = ? ORDER BY 1";

  private record Piece(long version, Optional<ByteString> bytes) {}

  private RowPatches() {}

  /** The value of the state column. */
  static ByteString inRow(Change change) {
    return change.patch().isPresent() ? RowBytes.markOf(change.state()) : change.state();
  }

  /** What the table gets, if anything. */
  static ByteString beside(Change change) {
    return change
        .patch()
        .map(it -> change.isWhole() ? change.state() : it.encode())
        .orElse(ByteString.EMPTY);
  }

  static boolean isMark(Optional<ByteString> state) {
    return state.filter(it -> it.equals(RowBytes.markOf(it))).isPresent();
  }

  /** Reads a row that had only its mark. If a patch is damaged, it stays so, and fails alone. */
  static Row read(Backend.Session session, long typeKey, String name, ByteString args)
      throws SQLException {
    session.allow(
        session
            .select("SELECT sum(length(bytes) + 100)" + FROM, it -> it.getLong(1), typeKey, name)
            .getFirst());
    List<Piece> pieces =
        session.select(
            READ,
            it -> new Piece(it.getLong(1), Columns.bytes(it, 2)),
            typeKey,
            name,
            typeKey,
            name);
    Piece last = pieces.isEmpty() ? new Piece(1, Optional.empty()) : pieces.getLast();
    var plain = new Row(last.version - 1, last.bytes, args, List.of());
    if (!isMark(last.bytes)
        || pieces.size() < 2
        || last.version - pieces.getFirst().version != pieces.size() - 1) {
      return plain;
    }
    ByteString state = pieces.getFirst().bytes.orElseThrow();
    long wasted = 0;
    try {
      for (Piece piece : pieces.subList(1, pieces.size() - 1)) {
        StateChange patch = StateChange.decode(piece.bytes.orElseThrow());
        state = patch.spliceInto(state);
        wasted += patch.wastedBytes();
      }
    } catch (IllegalArgumentException _) {
      return plain;
    }
    state = wasted == 0 ? state : UnsafeByteOperations.unsafeWrap(state.toByteArray());
    return new Row(plain.version(), Optional.of(state), args, List.of(), wasted);
  }
}
