package io.roster.sql.internal;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.RowBytes;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a row's columns repeat of its state, so that the database can index it.
 *
 * @param dueMillis zero for never, and for every declared worker
 */
record IndexColumns(long dueMillis, List<String> labels) {

  static IndexColumns of(Change change) {
    return of(change.state(), change.ownership().shard().isDeclared());
  }

  static IndexColumns of(Imported worker) {
    return of(worker.state().orElse(ByteString.EMPTY), worker.args().isPresent());
  }

  private static IndexColumns of(ByteString state, boolean isDeclared) {
    RowBytes.Index index = RowBytes.indexOf(state);
    return new IndexColumns(isDeclared ? 0 : index.dueMillis(), index.labels());
  }

  /**
   * The labels as an array literal of PostgreSQL; null if there are none. A write compares it with
   * the stored one, and changes {@code roster_labels} only if they differ.
   */
  @Nullable String labelsText() {
    if (labels.isEmpty()) {
      return null;
    }
    return labels.stream()
        .map(label -> label.replace("\\", "\\\\").replace("\"", "\\\""))
        .collect(Collectors.joining("\",\"", "{\"", "\"}"));
  }
}
