package io.roster.node.fleet.internal.codec;

import io.roster.core.server.ReplyTo;
import io.roster.net.codec.internal.collection.ClassValues;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a null or a comparator among the first parts of a message, at a fraction of the cost of
 * encoding, which may refuse either.
 */
final class NullSearch {
  private static final int PARTS_MAX = 10_000;
  private static final int DEPTH_MAX = 64;
  private static final int FOUND = -1;

  private static final ClassValue<List<Field>> REFERENCES =
      ClassValues.cached(
          type ->
              Arrays.stream(type.getDeclaredFields())
                  .filter(
                      it -> !Modifier.isStatic(it.getModifiers()) && !it.getType().isPrimitive())
                  .filter(Field::trySetAccessible)
                  .toList());

  private NullSearch() {}

  static boolean findsAny(Object message) {
    try {
      return search(message, PARTS_MAX, 0) == FOUND;
    } catch (IllegalAccessException | RuntimeException _) {
      return false; // a message without a codec is not copied, so its sender may be changing it
    }
  }

  /** Returns how many more parts may be visited, or {@link #FOUND}. */
  private static int search(@Nullable Object part, int budget, int depth)
      throws IllegalAccessException {
    int rest = budget - 1;
    if (part == null || hasComparator(part)) {
      return FOUND;
    }
    if (depth == DEPTH_MAX) {
      return rest;
    }
    if (part instanceof Record && !(part instanceof ReplyTo)) {
      for (Field field : REFERENCES.get(part.getClass())) {
        rest = rest > 0 ? search(field.get(part), rest, depth + 1) : rest;
      }
    } else {
      for (var items = itemsOf(part).iterator(); rest > 0 && items.hasNext(); ) {
        rest = search(items.next(), rest, depth + 1);
      }
    }
    return rest;
  }

  private static boolean hasComparator(Object part) {
    return switch (part) {
      case SortedSet<?> set -> set.comparator() != null;
      case SortedMap<?, ?> map -> map.comparator() != null;
      case PriorityQueue<?> queue -> queue.comparator() != null;
      default -> false;
    };
  }

  private static Collection<?> itemsOf(Object part) {
    return switch (part) {
      case Collection<?> items -> items;
      case Map<?, ?> map -> List.of(map.keySet(), map.values());
      case Object[] items -> Arrays.asList(items);
      case Optional<?> item -> item.stream().toList();
      default -> Collections.emptyList();
    };
  }
}
