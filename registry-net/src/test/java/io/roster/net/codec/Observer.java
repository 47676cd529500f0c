package io.roster.net.codec;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Uses a value as a program would, and records all that it sees. */
@SuppressWarnings({"unchecked", "JavaUtilDate"}) // it tries operations that may fail
final class Observer {

  /** Null if the value makes no such promise. Its replacement may then make any. */
  record Promise(@Nullable Object content) {}

  private final List<Object> seen = new ArrayList<>();

  private Observer() {}

  /** Changes each part that can be changed. A shared part shows the earlier change. */
  static List<Object> use(Object value) {
    var observer = new Observer();
    observer.visit(value);
    return observer.seen;
  }

  private void visit(Object value) {
    switch (value) {
      case Collection<?> collection -> visitCollection((Collection<Object>) collection);
      case Map<?, ?> map -> visitMap((Map<Object, Object>) map);
      case Optional<?> optional -> optional.ifPresentOrElse(this::visit, () -> seen.add("empty"));
      case Record record -> {
        seen.add(record.getClass());
        for (var component : record.getClass().getRecordComponents()) {
          visit(outcome(() -> component.getAccessor().invoke(record)));
        }
      }
      case StringBuilder text -> seen.add(text.append('!').toString());
      case Date date -> {
        seen.add(date.getTime());
        date.setTime(date.getTime() + 1);
      }
      case Object array when array.getClass().isArray() -> visitArray(array);
      default -> seen.add(value);
    }
  }

  private void visitArray(Object array) {
    int length = Array.getLength(array);
    seen.add(List.of(array.getClass(), length));
    for (int i = 0; i < length; i++) {
      visit(Array.get(array, i));
    }
    if (length > 1) {
      Array.set(array, 0, Array.get(array, length - 1));
    }
  }

  private void visitCollection(Collection<Object> collection) {
    seen.add(List.of(collection instanceof List, collection instanceof Set, collection.size()));
    visitClass(collection);
    List.copyOf(collection).forEach(this::visit);
    seen.add(outcome(() -> collection.contains("AB")));
    seen.add(outcome(() -> collection.add("aB")));
    seen.add(outcome(() -> collection.add("Ab")));
    if (collection instanceof List<Object> list) {
      seen.add(outcome(() -> list.set(0, "first") != null));
    } else if (collection instanceof Queue<Object> queue) {
      seen.add(outcome(() -> queue.poll() instanceof String head ? head : ""));
    }
    visitAfterChanges(collection);
  }

  private void visitMap(Map<Object, Object> map) {
    seen.add(map.size());
    visitClass(map);
    var keys = new ArrayList<>(map.keySet());
    seen.add(keys);
    new ArrayList<>(map.values()).forEach(this::visit);
    seen.add(outcome(() -> map.containsKey("AB")));
    seen.add(outcome(() -> map.put("aB", 1) != null));
    seen.add(outcome(() -> map.put("Ab", 2) != null));
    seen.add(outcome(() -> map.get(keys.getFirst()) != null));
    visitAfterChanges(map.keySet());
  }

  /** A program can cast to a public class of the JDK, and ask a sorted one for its comparator. */
  private void visitClass(Object value) {
    Class<?> type = value.getClass();
    boolean isNamed = Modifier.isPublic(type.getModifiers()) && type.getName().startsWith("java.");
    seen.add(new Promise(isNamed ? type : null));
    seen.add(
        new Promise(
            switch (value) {
              case SortedSet<?> set -> Optional.ofNullable(set.comparator());
              case SortedMap<?, ?> map -> Optional.ofNullable(map.comparator());
              default -> null;
            }));
  }

  /** A hash table does not promise where a new key goes. */
  private void visitAfterChanges(Collection<Object> items) {
    var texts = items.stream().map(item -> item instanceof String text ? text : "other").toList();
    seen.add(texts.stream().sorted().toList());
    seen.add(
        new Promise(items.spliterator().hasCharacteristics(Spliterator.ORDERED) ? texts : null));
  }

  private static Object outcome(Callable<@Nullable Object> operation) {
    try {
      return Optional.<Object>ofNullable(operation.call()).orElse("null");
    } catch (Exception e) {
      return e.getClass();
    }
  }
}
