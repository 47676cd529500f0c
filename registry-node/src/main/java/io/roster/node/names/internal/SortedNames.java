package io.roster.node.names.internal;

import com.google.common.collect.AbstractIterator;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of names in the order of {@link String#compareTo}. One thread writes, and any thread reads.
 *
 * <p>A skip list of names would take three objects and 100 bytes for each. Here a few dozen
 * neighbours share one string, in which each name follows its length, and a change copies that.
 */
final class SortedNames {
  /** More than twice the longest name, so that both halves of a full leaf have one. */
  private static final int LEAF_CHARS_MAX = 640;

  /** Each leaf has the names from its key to the next. The first is never removed. */
  private final ConcurrentSkipListMap<String, Leaf> leaves = new ConcurrentSkipListMap<>();

  private static final class Leaf {
    volatile String names;

    Leaf(String names) {
      this.names = names;
    }
  }

  SortedNames() {
    leaves.put("", new Leaf(""));
  }

  /** The set must not have the name. */
  void add(String name) {
    Leaf leaf = leaves.floorEntry(name).getValue();
    String before = leaf.names;
    int at = seek(before, name);
    String names = before.substring(0, at) + (char) name.length() + name + before.substring(at);
    if (names.length() > LEAF_CHARS_MAX) {
      int middle = 0;
      while (middle < names.length() / 2) {
        middle = skip(names, middle);
      }
      // The upper half first, so that a reader finds each name in at least one leaf.
      leaves.put(nameAt(names, middle), new Leaf(names.substring(middle)));
      names = names.substring(0, middle);
    }
    leaf.names = names;
  }

  /** The set must have the name. */
  void remove(String name) {
    Map.Entry<String, Leaf> leaf = leaves.floorEntry(name);
    String before = leaf.getValue().names;
    int at = seek(before, name);
    String names = before.substring(0, at) + before.substring(skip(before, at));
    leaf.getValue().names = names;
    if (names.isEmpty() && !leaf.getKey().isEmpty()) {
      leaves.remove(leaf.getKey());
    }
  }

  /** The names from {@code first} on. It has each name that stays meanwhile exactly once. */
  Iterator<String> from(String first) {
    return new Reader(first);
  }

  private final class Reader extends AbstractIterator<String> {
    private String key = "";
    private String names = "";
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
      names = leaf.getValue().names;
      at = seek(names, hasReturned ? last + '\0' : last);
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
  private static int seek(String names, String name) {
    int at = 0;
    while (at < names.length() && isBelow(names, at, name)) {
      at = skip(names, at);
    }
    return at;
  }

  private static boolean isBelow(String names, int at, String name) {
    int length = names.charAt(at);
    for (int i = 0, shared = Math.min(length, name.length()); i < shared; i++) {
      int difference = names.charAt(at + 1 + i) - name.charAt(i);
      if (difference != 0) {
        return difference < 0;
      }
    }
    return length < name.length();
  }

  private static int skip(String names, int at) {
    return at + 1 + names.charAt(at);
  }

  private static String nameAt(String names, int at) {
    return names.substring(at + 1, skip(names, at));
  }
}
