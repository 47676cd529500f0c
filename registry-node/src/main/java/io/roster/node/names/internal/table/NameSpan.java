package io.roster.node.names.internal.table;

import java.util.Iterator;
import java.util.function.Function;
import java.util.function.Predicate;

/** The names that a read covers: one, or those with a prefix from {@code first} on. */
public record NameSpan(String first, String prefix, boolean isSingle) {
  /** Lists omit Roster's own names, such as those of locks. */
  private static final String UNLISTED = "$";

  private static final String AFTER_UNLISTED = "%";

  public static NameSpan of(String name) {
    return new NameSpan(name, name, true);
  }

  public static NameSpan list(String prefix, String after) {
    return new NameSpan(after.compareTo(prefix) < 0 ? prefix : after + '\0', prefix, false);
  }

  /** {@code index} gives its names in order, from one on. */
  boolean anyMatch(Function<String, Iterator<String>> index, Predicate<String> test) {
    for (Iterator<String> names = index.apply(first); names.hasNext(); ) {
      String name = names.next();
      if (!reaches(name)) {
        return false;
      } else if (!isSingle && name.startsWith(UNLISTED)) {
        names = index.apply(AFTER_UNLISTED);
      } else if (test.test(name)) {
        return true;
      }
    }
    return false;
  }

  boolean overlaps(String lowest, String highest) {
    return first.compareTo(highest) <= 0 && (lowest.compareTo(first) <= 0 || reaches(lowest));
  }

  private boolean reaches(String name) {
    return isSingle ? name.equals(first) : name.startsWith(prefix);
  }
}
