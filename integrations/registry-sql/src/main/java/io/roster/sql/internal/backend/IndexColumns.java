package io.roster.sql.internal.backend;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.RowBytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a row's columns repeat of its state, so that the database can index it.
 *
 * @param dueMillis zero for never, and for every declared worker
 * @param view the column {@code derived}; null without a view, and empty if a patch leaves it as it
 *     is
 */
public record IndexColumns(long dueMillis, List<String> labels, @Nullable String view) {

  public static IndexColumns of(Change change) {
    IndexColumns all = of(change.state(), change.ownership().shard().isDeclared());
    boolean keepsView =
        all.view != null
            && !change.isWhole()
            && change.before().map(it -> of(it, false).view).equals(Optional.of(all.view));
    return keepsView ? new IndexColumns(all.dueMillis, all.labels, "") : all;
  }

  public static IndexColumns of(Imported worker) {
    return of(worker.state().orElse(ByteString.EMPTY), worker.args().isPresent());
  }

  private static IndexColumns of(ByteString state, boolean isDeclared) {
    RowBytes.Index index = RowBytes.indexOf(state);
    return new IndexColumns(
        isDeclared ? 0 : index.dueMillis(),
        index.labels(),
        index.view().isEmpty() ? null : index.view().toStringUtf8());
  }

  /**
   * The labels as an array literal of PostgreSQL; null if there are none. A write compares it with
   * the stored one, and changes {@code roster_labels} only if they differ.
   */
  public @Nullable String labelsText() {
    if (labels.isEmpty()) {
      return null;
    }
    return labels.stream()
        .map(label -> label.replace("\\", "\\\\").replace("\"", "\\\""))
        .collect(Collectors.joining("\",\"", "{\"", "\"}"));
  }
}
