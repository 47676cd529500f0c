package io.roster.node.names.internal.table;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Rows by name, for the thread that writes them. */
public interface RowTable {

  /** Takes less memory than a {@link ClaimTable}, which also serves lists. */
  static RowTable unsorted() {
    return new RowMap(0, RowMap.SEGMENT_BITS_MAX);
  }

  @Nullable ClaimRow row(String name);

  void set(String name, @Nullable ClaimRow before, @Nullable ClaimRow row);

  /** A live view. An iteration may go on while rows change, and misses none that stays. */
  Iterable<ClaimRow> rows();

  /** The rows as they are now, in an order that does not depend on earlier changes. */
  Iterator<ClaimRow> frozenRows();
}
