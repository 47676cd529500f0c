package io.roster.node.names.internal.table;

import com.google.common.collect.AbstractIterator;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of names in the order of {@link String#compareTo}. One thread writes, and any thread reads.
 *
 * <p>A skip list of names would take three objects and 100 bytes for each. Here a few dozen
 * neighbours share one buffer, in which each name follows its length. Changes in ascending order
 * are fastest, because each continues at the place of the last.
 */
final class SortedNames {
  /** More than twice the longest name, so that both halves of a full leaf have one. */
  private static final int LEAF_CHARS_MAX = 640;

  /** A leaf has room for so many long names, because its key is a copy of one. */
  private static final int LEAF_NAMES = 32;

  /** A buffer that doubled would waste more than its names take. */
  private static final int GROWTH_CHARS = 96;

  /** Each leaf has the names from its key to the next. The first is never removed. */
  private final ConcurrentSkipListMap<String, Leaf> leaves = new ConcurrentSkipListMap<>();

  // The place of the last change. Confined to the writer.
  private Leaf current = new Leaf("", "", null);
  private String currentName = "";
  private int position;

  private static final class Leaf {
    final String key;

    /** The key of the next leaf, if any. Confined to the writer. */
    @Nullable String end;

    /** The writer changes it under the lock, and reads it without. */
    StringBuilder names;

    Leaf(String key, String names, @Nullable String end) {
      this.key = key;
      this.names = new StringBuilder(names);
      this.end = end;
    }

    synchronized StringBuilder copy() {
      return new StringBuilder(names.length()).append(names);
    }

    synchronized void insert(int at, String name) {
      int length = names.length() + 1 + name.length();
      if (length > names.capacity()) {
        names = new StringBuilder(length + GROWTH_CHARS).append(names);
      }
      names.insert(at, name).insert(at, (char) name.length());
    }

    synchronized void delete(int from, int to) {
      names.delete(from, to);
      if (names.capacity() - names.length() > 2 * GROWTH_CHARS) {
        names.trimToSize();
      }
    }
  }

  SortedNames() {
    leaves.put("", current);
  }

  /** Only the writer may call it. */
  boolean contains(String name) {
    moveTo(name);
    return position < current.names.length() && nameAt(current.names, position).equals(name);
  }

  /** The set must not have the name. */
  void add(String name) {
    moveTo(name);
    current.insert(position, name);
    if (current.names.length() > Math.max(LEAF_CHARS_MAX, LEAF_NAMES * name.length())) {
      split(current);
      position = 0;
    }
  }

  private void split(Leaf leaf) {
    int middle = 0;
    while (middle < leaf.names.length() / 2) {
      middle = skip(leaf.names, middle);
    }
    var upper = new Leaf(nameAt(leaf.names, middle), leaf.names.substring(middle), leaf.end);
    // The upper half first, so that a reader finds each name in at least one leaf.
    leaves.put(upper.key, upper);
    leaf.delete(middle, leaf.names.length());
    leaf.end = upper.key;
  }

  /** The set must have the name. */
  void remove(String name) {
    moveTo(name);
    current.delete(position, skip(current.names, position));
    if (current.names.isEmpty() && !current.key.isEmpty()) {
      leaves.remove(current.key);
      Leaf lower = leaves.floorEntry(name).getValue();
      lower.end = current.end;
      current = lower;
    }
  }

  private void moveTo(String name) {
    if (name.compareTo(currentName) < 0
        || (current.end != null && name.compareTo(current.end) >= 0)) {
      current = leaves.floorEntry(name).getValue();
      position = 0;
    }
    position = seek(current.names, position, name);
    currentName = name;
  }

  /** The names as they are now. Only the writer may call it. */
  Iterator<String> frozen() {
    var all = new StringBuilder(leaves.values().stream().mapToInt(it -> it.names.length()).sum());
    leaves.values().forEach(leaf -> all.append(leaf.names));
    return new AbstractIterator<>() {
      private int at;

      @Override
      protected @Nullable String computeNext() {
        if (at == all.length()) {
          return endOfData();
        }
        String name = nameAt(all, at);
        at = skip(all, at);
        return name;
      }
    };
  }

  /** The names from {@code first} on. It has each name that stays meanwhile exactly once. */
  Iterator<String> from(String first) {
    return new Reader(first);
  }

  private final class Reader extends AbstractIterator<String> {
    private String key = "";
    private StringBuilder names = new StringBuilder(0);
    private int at;

    /** The name that was returned last, or else the lower bound. */
    private String last;

    private boolean hasReturned;

    Reader(String first) {
      last = first;
      enter(leaves.floorEntry(first));
    }

    private void enter(Map.Entry<String, Leaf> leaf) {
      key = leaf.getKey();
      names = leaf.getValue().copy();
      at = seek(names, 0, hasReturned ? last + '\0' : last);
    }

    @Override
    protected @Nullable String computeNext() {
      while (at == names.length()) {
        Map.Entry<String, Leaf> next = leaves.higherEntry(key);
        if (next == null) {
          return endOfData();
        }
        enter(next);
      }
      last = nameAt(names, at);
      hasReturned = true;
      at = skip(names, at);
      return last;
    }
  }

  /** The position of the first name that is not below {@code name}. */
  private static int seek(StringBuilder names, int from, String name) {
    int at = from;
    while (at < names.length() && isBelow(names, at, name)) {
      at = skip(names, at);
    }
    return at;
  }

  private static boolean isBelow(StringBuilder names, int at, String name) {
    int length = names.charAt(at);
    for (int i = 0, shared = Math.min(length, name.length()); i < shared; i++) {
      int difference = names.charAt(at + 1 + i) - name.charAt(i);
      if (difference != 0) {
        return difference < 0;
      }
    }
    return length < name.length();
  }

  private static int skip(StringBuilder names, int at) {
    return at + 1 + names.charAt(at);
  }

  private static String nameAt(StringBuilder names, int at) {
    return names.substring(at + 1, skip(names, at));
  }
}
