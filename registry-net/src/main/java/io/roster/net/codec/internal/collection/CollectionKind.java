package io.roster.net.codec.internal.collection;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Ordering;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The collections and maps that can be restored. The ordinal is on the wire, so only append. */
public enum CollectionKind {
  IMMUTABLE_LIST(List.class),
  IMMUTABLE_SET(ImmutableSet.class),
  IMMUTABLE_MAP(ImmutableMap.class),
  ARRAY_LIST(ArrayList.class),
  LINKED_HASH_SET(LinkedHashSet.class),
  LINKED_HASH_MAP(LinkedHashMap.class),
  HASH_SET(HashSet.class),
  HASH_MAP(HashMap.class),
  TREE_SET(TreeSet.class),
  TREE_MAP(TreeMap.class),
  ARRAY_DEQUE(ArrayDeque.class),
  LINKED_LIST(LinkedList.class),
  PRIORITY_QUEUE(PriorityQueue.class),
  ENUM_SET(EnumSet.class),
  ENUM_MAP(EnumMap.class),
  ACCESS_ORDERED_MAP(LinkedHashMap.class),
  FIXED_SIZE_LIST(Arrays.asList().getClass()),
  VECTOR(Vector.class),
  STACK(Stack.class),
  CONCURRENT_SET(ConcurrentHashMap.KeySetView.class),
  CONCURRENT_MAP(ConcurrentHashMap.class),
  SKIP_LIST_SET(ConcurrentSkipListSet.class),
  SKIP_LIST_MAP(ConcurrentSkipListMap.class),
  COPY_ON_WRITE_LIST(CopyOnWriteArrayList.class),
  COPY_ON_WRITE_SET(CopyOnWriteArraySet.class),
  CONCURRENT_QUEUE(ConcurrentLinkedQueue.class),
  CONCURRENT_DEQUE(ConcurrentLinkedDeque.class),
  BLOCKING_QUEUE(LinkedBlockingQueue.class),
  BLOCKING_DEQUE(LinkedBlockingDeque.class),
  GUAVA_LIST(ImmutableList.class),
  GUAVA_SORTED_SET(ImmutableSortedSet.class),
  GUAVA_SORTED_MAP(ImmutableSortedMap.class);

  static final List<CollectionKind> ALL = List.of(values());

  /** The class or interface of a restored instance. */
  public final Class<?> type;

  public final boolean isMap;

  /** Whether it is a set or a map. */
  public final boolean hasKeys;

  CollectionKind(Class<?> type) {
    this.type = type;
    isMap = Map.class.isAssignableFrom(type);
    hasKeys = isMap || Set.class.isAssignableFrom(type);
  }

  /** The kind of a {@code declared} collection without a mark. Empty if no kind fits. */
  public static Optional<CollectionKind> defaultFor(Class<?> declared, boolean prefersMutable) {
    if (!Collection.class.isAssignableFrom(declared) && !Map.class.isAssignableFrom(declared)) {
      return Optional.empty();
    }
    return ALL.stream()
        .filter(kind -> declared.isAssignableFrom(kind.type))
        .min(Comparator.comparing(kind -> prefersMutable && kind.isImmutable()));
  }

  public boolean isImmutable() {
    return switch (this) {
      case IMMUTABLE_LIST, IMMUTABLE_SET, IMMUTABLE_MAP -> true;
      case GUAVA_LIST, GUAVA_SORTED_SET, GUAVA_SORTED_MAP -> true;
      default -> false;
    };
  }

  boolean isSorted() {
    return switch (this) {
      case TREE_SET, TREE_MAP, SKIP_LIST_SET, SKIP_LIST_MAP, PRIORITY_QUEUE -> true;
      case GUAVA_SORTED_SET, GUAVA_SORTED_MAP -> true;
      default -> false;
    };
  }

  /**
   * Creates an instance that iterates in the order of {@code items}.
   *
   * @param items the elements, or keys and values in turn; the result may keep the array
   * @param keyType the declared class of the elements or keys
   */
  @SuppressWarnings({"JdkObsolete", "unchecked"}) // the user has chosen the class
  Object create(Object[] items, @Nullable Comparator<Object> comparator, Class<?> keyType) {
    List<Object> list = Arrays.asList(items);
    Comparator<Object> order =
        requireNonNullElse(comparator, (Comparator<Object>) (Comparator<?>) Ordering.natural());
    return switch (this) {
      case IMMUTABLE_LIST -> Stream.of(items).toList();
      case IMMUTABLE_SET -> ImmutableSet.copyOf(items);
      case IMMUTABLE_MAP ->
          put(ImmutableMap.builderWithExpectedSize(items.length / 2), items).buildKeepingLast();
      case ARRAY_LIST -> new ArrayList<>(list);
      case LINKED_HASH_SET -> add(new LinkedHashSet<>(), items);
      case LINKED_HASH_MAP -> put(new LinkedHashMap<>(), items);
      case HASH_SET -> HashOrder.set(items);
      case HASH_MAP -> HashOrder.map(items);
      case TREE_SET -> add(new TreeSet<>(comparator), items);
      case TREE_MAP -> put(new TreeMap<>(comparator), items);
      case ARRAY_DEQUE -> new ArrayDeque<>(list);
      case LINKED_LIST -> new LinkedList<>(list);
      case PRIORITY_QUEUE -> add(new PriorityQueue<>(comparator), items);
      case ENUM_SET, ENUM_MAP -> createForEnums(items, keyType);
      case ACCESS_ORDERED_MAP -> put(new LinkedHashMap<>(16, 0.75f, true), items);
      case FIXED_SIZE_LIST -> list;
      case VECTOR -> new Vector<>(list);
      case STACK -> add(new Stack<>(), items);
      case CONCURRENT_SET -> HashOrder.concurrentSet(items);
      case CONCURRENT_MAP -> HashOrder.concurrentMap(items);
      case SKIP_LIST_SET -> add(new ConcurrentSkipListSet<>(comparator), items);
      case SKIP_LIST_MAP -> put(new ConcurrentSkipListMap<>(comparator), items);
      case COPY_ON_WRITE_LIST -> new CopyOnWriteArrayList<>(items);
      case COPY_ON_WRITE_SET -> new CopyOnWriteArraySet<>(list);
      case CONCURRENT_QUEUE -> new ConcurrentLinkedQueue<>(list);
      case CONCURRENT_DEQUE -> new ConcurrentLinkedDeque<>(list);
      case BLOCKING_QUEUE -> new LinkedBlockingQueue<>(list);
      case BLOCKING_DEQUE -> new LinkedBlockingDeque<>(list);
      case GUAVA_LIST -> ImmutableList.copyOf(items);
      case GUAVA_SORTED_SET -> ImmutableSortedSet.copyOf(order, list);
      case GUAVA_SORTED_MAP -> put(new ImmutableSortedMap.Builder<>(order), items).buildOrThrow();
    };
  }

  /** If the enum is unknown, because there is no element, a tree keeps the same order. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // the enum is known only at run time
  private Object createForEnums(Object[] items, Class<?> keyType) {
    Class enumType = items.length > 0 ? ((Enum<?>) items[0]).getDeclaringClass() : keyType;
    if (!enumType.isEnum()) {
      return isMap ? new TreeMap<>() : new TreeSet<>();
    }
    return isMap ? put(new EnumMap(enumType), items) : add(EnumSet.noneOf(enumType), items);
  }

  static <C extends Collection<Object>> C add(C collection, Object[] items) {
    Collections.addAll(collection, items);
    return collection;
  }

  static <M extends Map<Object, Object>> M put(M map, Object[] items) {
    for (int i = 0; i < items.length; i += 2) {
      map.put(items[i], items[i + 1]);
    }
    return map;
  }

  private static ImmutableMap.Builder<Object, Object> put(
      ImmutableMap.Builder<Object, Object> map, Object[] items) {
    for (int i = 0; i < items.length; i += 2) {
      map.put(items[i], items[i + 1]);
    }
    return map;
  }
}
