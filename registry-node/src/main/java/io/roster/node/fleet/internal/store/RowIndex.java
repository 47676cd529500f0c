package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The due times and labels of rows that are kept in the heap. A row without them has no entry. Not
 * thread-safe.
 */
public final class RowIndex {

  /** The order of UTF-8 bytes. {@link String#compareTo} differs from it for surrogates. */
  public static final Comparator<String> NAME_ORDER =
      (one, other) -> {
        for (int i = 0, end = Math.min(one.length(), other.length()); i < end; i++) {
          if (one.charAt(i) != other.charAt(i)) {
            return Integer.compare(one.codePointAt(i), other.codePointAt(i));
          }
        }
        return Integer.compare(one.length(), other.length());
      };

  /** The heap that an entry takes besides its characters. */
  private static final int DUE_BYTES = 110;

  private static final int LABEL_BYTES = 200;

  /** Identifies a row. Only ids are listed by their due times. */
  public record Key(String type, String name, boolean isId) {}

  private record Label(String text, String name, String type) {

    static final Comparator<Label> ORDER =
        Comparator.comparing(Label::text)
            .thenComparing(Label::name, NAME_ORDER)
            .thenComparing(Label::type);

    int bytes() {
      return LABEL_BYTES + text.length() + name.length();
    }
  }

  private final Map<String, NavigableSet<Due>> dueByType = new HashMap<>();
  private final NavigableSet<Label> labels = new TreeSet<>(Label.ORDER);

  /**
   * Records that a row's state has changed. Null stands for no state.
   *
   * @return by how many bytes the index has grown; negative if it has shrunk
   */
  public long update(Key row, @Nullable ByteString before, @Nullable ByteString after) {
    RowBytes.Index old = before == null ? RowBytes.Index.NONE : RowBytes.indexOf(before);
    RowBytes.Index next = after == null ? RowBytes.Index.NONE : RowBytes.indexOf(after);
    long growth = 0;
    if (row.isId && old.dueMillis() != next.dueMillis()) {
      growth += reschedule(row, old.dueMillis(), next.dueMillis());
    }
    if (!old.labels().equals(next.labels())) {
      growth += relabel(row, old.labels(), next.labels());
    }
    return growth;
  }

  private long reschedule(Key row, long oldMillis, long nextMillis) {
    var times = dueByType.computeIfAbsent(row.type, _ -> new TreeSet<>(Due.ORDER));
    int removed = times.remove(new Due(oldMillis, row.name)) ? 1 : 0;
    int added = nextMillis != 0 && times.add(new Due(nextMillis, row.name)) ? 1 : 0;
    return (long) (added - removed) * (DUE_BYTES + row.name.length());
  }

  private long relabel(Key row, List<String> old, List<String> next) {
    long growth = 0;
    for (String text : old) {
      var label = new Label(text, row.name, row.type);
      growth -= labels.remove(label) ? label.bytes() : 0;
    }
    for (String text : next) {
      var label = new Label(text, row.name, row.type);
      growth += labels.add(label) ? label.bytes() : 0;
    }
    return growth;
  }

  /** See {@link WorkerStore#due}. */
  public List<Due> due(Set<String> types, Due after, long untilMillis, int limit) {
    var found = new TreeSet<>(Due.ORDER);
    for (String type : types) {
      NavigableSet<Due> times = dueByType.get(type);
      Set<Due> later = times == null ? Set.of() : times.tailSet(after, false);
      found.addAll(Due.page(later, untilMillis, limit));
    }
    return Due.page(found, untilMillis, limit);
  }

  /** See {@link WorkerStore#labelled}. */
  public List<String> labelled(String text, String after, int limit) {
    var names = new ArrayList<String>();
    String last = after;
    for (Label label : labels.tailSet(new Label(text, after, ""))) {
      if (names.size() >= limit || !label.text.equals(text)) {
        break;
      }
      if (!label.name.equals(last)) {
        names.add(label.name);
        last = label.name;
      }
    }
    return names;
  }
}
