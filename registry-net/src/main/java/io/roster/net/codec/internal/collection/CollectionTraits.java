package io.roster.net.codec.internal.collection;

import com.google.common.collect.Ordering;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a program can observe of a collection or map, apart from its elements.
 *
 * @param comparator null for natural order and for an unsorted kind
 */
public record CollectionTraits(
    CollectionKind kind, Wrapper wrapper, @Nullable Comparator<?> comparator) {

  /** A view from {@link Collections}. The ordinal is on the wire. */
  public enum Wrapper {
    NONE,
    UNMODIFIABLE,
    SYNCHRONIZED
  }

  private static final List<Wrapper> WRAPPERS = List.of(Wrapper.values());

  /**
   * Keeps elements in the order in which they are added. It stands in for a comparator in a state
   * or message, until the user's code rebuilds the collection.
   */
  @SuppressWarnings("UnnecessaryLambda") // compared by identity
  public static final Comparator<Object> AS_STORED = (unusedLeft, unusedRight) -> 1;

  /** The comparators that can be encoded. The index is on the wire. */
  private static final List<@Nullable Comparator<?>> COMPARATORS =
      Arrays.<@Nullable Comparator<?>>asList(
          null,
          Comparator.naturalOrder(),
          Comparator.reverseOrder(),
          String.CASE_INSENSITIVE_ORDER,
          String.CASE_INSENSITIVE_ORDER.reversed(),
          Ordering.natural(),
          Ordering.natural().reverse(),
          AS_STORED);

  public CollectionTraits(CollectionKind kind) {
    this(kind, Wrapper.NONE, null);
  }

  /** Null if the code is unknown. */
  public static @Nullable CollectionTraits ofCode(int code) {
    int kind = code & 0x1f;
    int wrapper = (code >> 5) & 0x3;
    int comparator = code >> 7;
    return wrapper < WRAPPERS.size() && comparator < COMPARATORS.size()
        ? new CollectionTraits(
            CollectionKind.ALL.get(kind), WRAPPERS.get(wrapper), COMPARATORS.get(comparator))
        : null;
  }

  /** Five bits for the kind, two for the wrapper and three for the comparator. */
  @SuppressWarnings("EnumOrdinal") // the wire format uses ordinals
  public int code() {
    return kind.ordinal() | (wrapper.ordinal() << 5) | (COMPARATORS.indexOf(comparator) << 7);
  }

  public boolean hasKnownComparator() {
    return COMPARATORS.contains(comparator) && !AS_STORED.equals(comparator);
  }

  /** Keeps the current order and the mutability. */
  public CollectionTraits withoutComparator() {
    CollectionKind unsorted;
    if (kind.isImmutable()) {
      unsorted = kind.isMap ? CollectionKind.IMMUTABLE_MAP : CollectionKind.IMMUTABLE_SET;
    } else if (kind.hasKeys) {
      unsorted = kind.isMap ? CollectionKind.LINKED_HASH_MAP : CollectionKind.LINKED_HASH_SET;
    } else {
      unsorted = CollectionKind.ARRAY_LIST;
    }
    return new CollectionTraits(unsorted, wrapper, null);
  }

  /** Creates the collection without its wrapper. See {@link CollectionKind#create}. */
  @SuppressWarnings("unchecked") // a comparator of other elements throws ClassCastException
  public Object create(Object[] items, Class<?> keyType) {
    return kind.create(items, (Comparator<Object>) comparator, keyType);
  }

  public Object wrap(Object backing) {
    return switch (wrapper) {
      case NONE -> backing;
      case UNMODIFIABLE -> unmodifiable(backing);
      case SYNCHRONIZED -> synchronize(backing);
    };
  }

  private static Object unmodifiable(Object backing) {
    return switch (backing) {
      case List<?> list -> Collections.unmodifiableList(list);
      case NavigableSet<?> set -> Collections.unmodifiableNavigableSet(set);
      case SequencedSet<?> set -> Collections.unmodifiableSequencedSet(set);
      case Set<?> set -> Collections.unmodifiableSet(set);
      case SequencedCollection<?> other -> Collections.unmodifiableSequencedCollection(other);
      case NavigableMap<?, ?> map -> Collections.unmodifiableNavigableMap(map);
      case SequencedMap<?, ?> map -> Collections.unmodifiableSequencedMap(map);
      case Map<?, ?> map -> Collections.unmodifiableMap(map);
      default -> Collections.unmodifiableCollection((Collection<?>) backing);
    };
  }

  private static Object synchronize(Object backing) {
    return switch (backing) {
      case List<?> list -> Collections.synchronizedList(list);
      case NavigableSet<?> set -> Collections.synchronizedNavigableSet(set);
      case Set<?> set -> Collections.synchronizedSet(set);
      case NavigableMap<?, ?> map -> Collections.synchronizedNavigableMap(map);
      case Map<?, ?> map -> Collections.synchronizedMap(map);
      default -> Collections.synchronizedCollection((Collection<?>) backing);
    };
  }
}
