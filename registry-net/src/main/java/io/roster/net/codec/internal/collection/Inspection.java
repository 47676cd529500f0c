package io.roster.net.codec.internal.collection;

import static io.roster.net.codec.internal.collection.CollectionKind.ACCESS_ORDERED_MAP;
import static io.roster.net.codec.internal.collection.CollectionKind.CONCURRENT_SET;
import static io.roster.net.codec.internal.collection.CollectionKind.ENUM_SET;
import static io.roster.net.codec.internal.collection.CollectionKind.HASH_SET;
import static io.roster.net.codec.internal.collection.CollectionKind.LINKED_HASH_SET;
import static io.roster.net.codec.internal.collection.CollectionKind.SKIP_LIST_SET;
import static io.roster.net.codec.internal.collection.CollectionKind.TREE_MAP;
import static io.roster.net.codec.internal.collection.CollectionKind.TREE_SET;

import io.roster.net.codec.internal.collection.CollectionTraits.Wrapper;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking at one collection or map.
 *
 * @param backing the collection without its wrappers
 * @param isView whether the backing is itself a view, such as the key set of a map
 * @param loss the behaviour that an instance with these traits lacks, if any
 */
public record Inspection(
    CollectionTraits traits, Object backing, boolean isView, @Nullable String loss) {

  private static final String ACCESS_ORDER = "the access order of a set";

  public static Inspection of(Object value) {
    CollectionClass type = CollectionClass.of(value.getClass());
    return switch (type.role()) {
      case PLAIN -> plain(value, type.traits());
      case VIEW -> new Inspection(ofView(value, type.traits()), value, true, null);
      case WRAPPER -> unwrap(value, type.traits());
      case FOREIGN ->
          new Inspection(
              withComparatorOf(value, type.traits()),
              value,
              false,
              "the behaviour of " + value.getClass().getName());
    };
  }

  /** Whether the {@link #loss} may change where an element goes. */
  public boolean losesOrder() {
    return loss != null
        && (backing instanceof LinkedHashMap
            || backing instanceof PriorityBlockingQueue
            || loss.equals(ACCESS_ORDER));
  }

  private static Inspection plain(Object value, CollectionTraits traits) {
    String loss = null;
    CollectionTraits found = traits;
    switch (traits.kind()) {
      case LINKED_HASH_MAP -> {
        if (isAccessOrdered((LinkedHashMap<?, ?>) value)) {
          found = new CollectionTraits(ACCESS_ORDERED_MAP);
        }
      }
      case BLOCKING_QUEUE, BLOCKING_DEQUE -> {
        var queue = (BlockingQueue<?>) value;
        if (queue.remainingCapacity() < Integer.MAX_VALUE - queue.size()) {
          loss = "the capacity of a " + value.getClass().getSimpleName();
        }
      }
      default -> found = withComparatorOf(value, traits);
    }
    return new Inspection(found, value, false, loss);
  }

  /** The class has no getter for this, so a clone shows it. */
  private static boolean isAccessOrdered(LinkedHashMap<?, ?> map) {
    @SuppressWarnings("unchecked") // it is emptied first
    var probe = (LinkedHashMap<Integer, Integer>) map.clone();
    probe.clear();
    probe.put(0, 0);
    probe.put(1, 1);
    probe.put(0, 0);
    return probe.firstEntry().getKey() == 1;
  }

  private static CollectionTraits withComparatorOf(Object value, CollectionTraits traits) {
    if (!traits.kind().isSorted()) {
      return traits;
    }
    Comparator<?> comparator =
        switch (value) {
          case SortedSet<?> set -> set.comparator();
          case SortedMap<?, ?> map -> map.comparator();
          default -> ((PriorityQueue<?>) value).comparator();
        };
    return new CollectionTraits(traits.kind(), traits.wrapper(), comparator);
  }

  /** The spliterator shows whether a view has a sorted collection behind it. */
  private static CollectionTraits ofView(Object value, CollectionTraits traits) {
    if (traits.kind().isSorted() || !traits.kind().hasKeys) {
      return withComparatorOf(value, traits);
    }
    var keys = (value instanceof Map<?, ?> map ? map.keySet() : (Set<?>) value).spliterator();
    return keys.hasCharacteristics(Spliterator.SORTED)
        ? new CollectionTraits(
            traits.kind().isMap ? TREE_MAP : TREE_SET, traits.wrapper(), keys.getComparator())
        : traits;
  }

  private static Inspection unwrap(Object value, CollectionTraits outer) {
    Object backing = Unwrapper.backingOf(value);
    if (!(backing instanceof Collection || backing instanceof Map)) {
      boolean isEnumSet =
          backing != null && backing.getClass().getName().startsWith("java.util.EnumSet");
      var traits =
          isEnumSet ? new CollectionTraits(ENUM_SET, outer.wrapper(), null) : ofView(value, outer);
      return new Inspection(traits, value, false, null);
    }
    Inspection inner = of(backing);
    CollectionTraits traits = inner.traits();
    Wrapper wrapper =
        outer.wrapper() == Wrapper.NONE || traits.wrapper() == Wrapper.UNMODIFIABLE
            ? traits.wrapper()
            : outer.wrapper();
    if (traits.kind().isMap && !outer.kind().isMap) { // Collections.newSetFromMap
      var keys = new CollectionTraits(setFor(traits.kind()), wrapper, traits.comparator());
      String loss = traits.kind() == ACCESS_ORDERED_MAP ? ACCESS_ORDER : inner.loss;
      return new Inspection(keys, value, false, loss);
    }
    return new Inspection(
        new CollectionTraits(traits.kind(), wrapper, traits.comparator()),
        inner.backing,
        inner.isView,
        inner.loss);
  }

  private static CollectionKind setFor(CollectionKind map) {
    return switch (map) {
      case HASH_MAP -> HASH_SET;
      case TREE_MAP -> TREE_SET;
      case ENUM_MAP -> ENUM_SET;
      case CONCURRENT_MAP -> CONCURRENT_SET;
      case SKIP_LIST_MAP -> SKIP_LIST_SET;
      default -> LINKED_HASH_SET;
    };
  }

  /**
   * Finds the collection behind a wrapper from {@code Collections}. It is the first field of the
   * wrapper's documented serialized form. Nothing else is serialized.
   */
  private static final class Unwrapper extends ObjectOutputStream {
    private int objects;
    private @Nullable Object backing;

    private Unwrapper() throws IOException {
      super(OutputStream.nullOutputStream());
      enableReplaceObject(true);
    }

    /** Returns another object if the backing has a serialization proxy. */
    static @Nullable Object backingOf(Object wrapper) {
      try (var out = new Unwrapper()) {
        out.writeObject(wrapper);
        return out.backing;
      } catch (IOException e) {
        return null;
      }
    }

    @Override
    protected @Nullable Object replaceObject(Object object) {
      if (++objects == 2) {
        backing = object;
      }
      return objects == 1 ? object : null;
    }
  }
}
