package io.roster.node.admin.picture;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Named tables that report which rows have changed since a version. It keeps nothing per reader.
 * Not thread-safe.
 */
final class ChangeLog {

  /** A reader that has missed more removals gets all rows again. */
  static final int REMOVALS_MAX = 10_000;

  /**
   * The changes of each table. A reader applies the removals first.
   *
   * @param complete whether {@code changed} has all rows, so that the reader must drop its own
   */
  record Changes(
      long version,
      boolean complete,
      Map<String, Map<String, Object>> changed,
      Map<String, List<String>> removed) {}

  private record Row(long version, Object value) {}

  private record Removal(long version, String table, String key) {}

  private final Map<String, Map<String, Row>> tables = new HashMap<>();
  private final Deque<Removal> removals = new ArrayDeque<>();
  private long version;
  private long oldestVersion = 1;

  /** Replaces the rows of a table. */
  void update(String table, Map<String, ?> rows) {
    version++;
    var known = tables.computeIfAbsent(table, _ -> new HashMap<>());
    for (var keys = known.keySet().iterator(); keys.hasNext(); ) {
      var key = keys.next();
      if (!rows.containsKey(key)) {
        keys.remove();
        removals.add(new Removal(version, table, key));
      }
    }
    while (removals.size() > REMOVALS_MAX) {
      oldestVersion = removals.remove().version;
    }
    rows.forEach(
        (key, value) -> {
          var row = known.get(key);
          if (row == null || !row.value.equals(value)) {
            known.put(key, new Row(version, value));
          }
        });
  }

  /** {@code seen} is the version of the reader's last changes, or zero. */
  Changes since(long seen) {
    boolean complete = seen < oldestVersion || seen > version;
    var changed = new HashMap<String, Map<String, Object>>();
    tables.forEach(
        (table, rows) ->
            rows.forEach(
                (key, row) -> {
                  if (complete || row.version > seen) {
                    changed.computeIfAbsent(table, _ -> new HashMap<>()).put(key, row.value);
                  }
                }));
    var removed = new HashMap<String, List<String>>();
    for (var removal : removals) {
      if (!complete && removal.version > seen) {
        removed.computeIfAbsent(removal.table, _ -> new ArrayList<>()).add(removal.key);
      }
    }
    return new Changes(version, complete, changed, removed);
  }
}
