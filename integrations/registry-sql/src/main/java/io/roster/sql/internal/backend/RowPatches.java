package io.roster.sql.internal.backend;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StateChange;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The format of {@code roster_patches}. A worker whose state column has only a {@linkplain
 * RowBytes#markOf mark} has its row there: whole at the lowest version, and then one {@linkplain
 * StateChange#encode patch} for each version up to the current one.
 *
 * <p>A commit appends its patch, and a load applies all. Once they waste as many bytes as the row
 * has, the worker writes it whole. A row therefore has one format in all stores, exports and
 * merges.
 */
public final class RowPatches {

  /** A result of {@link SqlRequest#PATCHED_ROW}. */
  public record Piece(int request, long version, Optional<ByteString> bytes) {
    public static Piece read(ResultSet row) throws SQLException {
      return new Piece(row.getInt(1), row.getLong(2), Columns.bytes(row, 3));
    }
  }

  private RowPatches() {}

  /** The value of the state column. */
  public static ByteString inRow(Change change) {
    return change.patch().isPresent() ? RowBytes.markOf(change.state()) : change.state();
  }

  /** What the table gets, if anything. */
  public static ByteString beside(Change change) {
    return change
        .patch()
        .map(it -> change.isWhole() ? change.state() : it.encode())
        .orElse(ByteString.EMPTY);
  }

  public static boolean isMark(Optional<ByteString> state) {
    return state.filter(it -> it.equals(RowBytes.markOf(it))).isPresent();
  }

  /** Joins the pieces of a row. If one is damaged, the row is only its mark, and fails alone. */
  public static Row join(List<Piece> unsorted, ByteString args) {
    List<Piece> pieces =
        unsorted.stream().sorted(Comparator.comparingLong(Piece::version)).toList();
    Piece last = pieces.isEmpty() ? new Piece(0, 1, Optional.empty()) : pieces.getLast();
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
