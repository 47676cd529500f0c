package io.roster.net.codec.internal;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.LossyState.Loss;
import io.roster.net.codec.internal.Slots.Slot;
import io.roster.net.codec.internal.collection.CollectionKind;
import io.roster.net.codec.internal.collection.CollectionTraits;
import io.roster.net.codec.internal.collection.CollectionTraits.Wrapper;
import io.roster.net.codec.internal.collection.Collisions;
import io.roster.net.codec.internal.collection.Inspection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A collection as a repeated field, or a map with one message per entry. Decoding also accepts
 * packed numbers.
 *
 * <p>A {@link Mark#TRAITS} follows unless the collection has the default traits. In a message, the
 * default is immutable. In a state, it is mutable, because a state without marks may have been.
 */
@SuppressWarnings("ReferenceEquality") // a copy is equal to its original
public final class CollectionShape implements Shape {

  /** Creating a {@code CopyOnWriteArraySet} takes quadratic time. */
  private static final int COPY_ON_WRITE_SET_MAX = 256;

  /** The entry of a set or a map. */
  private static final int ENTRY_BYTES = 40;

  private final Class<?> declared;
  private final int elementBytes;
  private final Class<?> keyType;
  private final ValueCodec keys;
  private final @Nullable ValueCodec values;
  private final @Nullable Slots entry;
  private final CollectionTraits messageDefault;
  private final CollectionTraits stateDefault;

  /**
   * @param keys the codec of the elements or keys
   * @param values null unless {@code declared} is a map
   */
  public CollectionShape(Class<?> declared, ValueCodec keys, @Nullable ValueCodec values) {
    this.declared = declared;
    this.keys = keys;
    this.values = values;
    elementBytes =
        values == null
            ? Slots.heapBytesOf(keys, true)
                + (Set.class.isAssignableFrom(declared) ? ENTRY_BYTES : 0)
            : ENTRY_BYTES;
    keyType = keys instanceof EnumCodec constants ? constants.type() : Object.class;
    entry =
        values == null
            ? null
            : new Slots(
                List.of(new Slot("", 1, new Single(keys)), new Slot("", 2, new Single(values))));
    messageDefault = new CollectionTraits(CollectionKind.defaultFor(declared, false).orElseThrow());
    stateDefault = new CollectionTraits(CollectionKind.defaultFor(declared, true).orElseThrow());
  }

  public Class<?> declared() {
    return declared;
  }

  public ValueCodec keys() {
    return keys;
  }

  /** The key and the value. Null unless this is a map. */
  public @Nullable Slots entry() {
    return entry;
  }

  /** What has been read of one collection. */
  private static final class Partial {
    final List<Object> items = new ArrayList<>();
    @Nullable CollectionTraits traits;
    int sharedId = -1;
    boolean hasSkipped;

    static Partial of(@Nullable Object partial) {
      return partial == null ? new Partial() : (Partial) partial;
    }
  }

  @Override
  public void write(WireWriter out, int number, Object value) throws CodecException {
    if (out.isCanonical()) {
      writeCanonical(out, number, value);
      return;
    }
    Inspection found = Inspection.of(value);
    StateWriter state = out.state();
    CollectionTraits traits = traitsToWrite(out, found);
    if (entry == null) {
      for (Object element : (Collection<?>) value) {
        out.countElement();
        Shape.writeField(out, number, keys, Shape.requireValue(element, "an element"));
      }
    } else {
      writeEntries(out, number, (Map<?, ?>) value, entry);
    }
    if (!traits.equals(state == null ? messageDefault : stateDefault)) {
      Mark.TRAITS.write(out, number, traits.code());
    }
    if (state == null) {
      if (traits.kind().hasKeys) {
        Collisions.check(value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value);
      }
    } else if (!traits.kind().isImmutable()) {
      state.onMutableCollection(found, number);
    }
  }

  private void writeCanonical(WireWriter out, int number, Object value) throws CodecException {
    Collection<?> items = entry == null ? (Collection<?>) value : ((Map<?, ?>) value).entrySet();
    var parts = new ArrayList<byte[]>(items.size());
    int start = out.size();
    for (Object item : items) {
      if (entry == null) {
        Shape.writeField(out, number, keys, Shape.requireValue(item, "an element"));
      } else {
        writeEntries(out, number, Map.ofEntries((Map.Entry<?, ?>) item), entry);
      }
      parts.add(out.cut(start));
    }
    if (items instanceof Set) {
      parts.sort(Arrays::compare);
    }
    for (byte[] part : parts) {
      out.bytes(part);
    }
  }

  private static void writeEntries(WireWriter out, int number, Map<?, ?> map, Slots entry)
      throws CodecException {
    for (Map.Entry<?, ?> pair : map.entrySet()) {
      out.countElement();
      out.tag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      int start = out.begin();
      entry.get(0).write(out, Shape.requireValue(pair.getKey(), "a key"));
      entry.get(1).write(out, pair.getValue());
      out.end(start);
    }
  }

  /** Notes what the bytes lack. The writer refuses that, unless decoding rebuilds it. */
  private CollectionTraits traitsToWrite(WireWriter out, Inspection found) throws CodecException {
    CollectionTraits traits = found.traits();
    String loss = found.loss();
    if (loss != null
        && traits.hasKnownComparator()
        && !declared.isAssignableFrom(traits.kind().type)) {
      throw Loss.refusal(loss);
    }
    if (loss != null && (out.state() != null || found.losesOrder())) {
      out.onLoss(new Loss(loss, traits.kind().type));
    }
    Comparator<?> comparator = traits.comparator();
    if (comparator == null || traits.hasKnownComparator()) {
      return traits;
    }
    String what = "the comparator of a " + traits.kind().type.getSimpleName();
    if (comparator == CollectionTraits.AS_STORED) {
      throw Loss.refusal(what);
    }
    out.onLoss(new Loss(what, comparator.getClass()));
    return declared.isAssignableFrom(traits.withoutComparator().kind().type)
        ? traits.withoutComparator()
        : new CollectionTraits(traits.kind(), traits.wrapper(), CollectionTraits.AS_STORED);
  }

  @Override
  public Object read(WireReader in, int wireType, @Nullable Object before)
      throws CodecException, IOException {
    Partial partial = Partial.of(before);
    int skipped = in.skipped();
    if (entry != null) {
      Shape.expectWireType(WireFormat.WIRETYPE_LENGTH_DELIMITED, wireType);
      in.countElement(elementBytes);
      int start = in.begin();
      Object[] pair = entry.read(in);
      in.end(start);
      partial.items.add(pair[0]);
      partial.items.add(pair[1]);
    } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && keys.wireType() != wireType) {
      int start = in.begin();
      while (!in.in().isAtEnd()) {
        in.countElement(elementBytes);
        partial.items.add(keys.read(in));
      }
      in.end(start);
    } else {
      Shape.expectWireType(keys.wireType(), wireType);
      in.countElement(elementBytes);
      partial.items.add(keys.read(in));
    }
    partial.hasSkipped |= in.skipped() != skipped;
    return partial;
  }

  @Override
  public Object mark(WireReader in, Mark mark, int content, @Nullable Object before) {
    Partial partial = Partial.of(before);
    switch (mark) {
      case TRAITS -> partial.traits = CollectionTraits.ofCode(content);
      case SHARED_COLLECTION -> partial.sharedId = content;
      case SHARED_VALUE -> {
        if (!partial.items.isEmpty()) {
          partial.items.add(in.share(content, partial.items.removeLast()));
        }
      }
    }
    return partial;
  }

  @Override
  public Object finish(WireReader in, @Nullable Object before) throws CodecException {
    Partial partial = Partial.of(before);
    Object result = restore(in, partial);
    if (partial.hasSkipped && in.refusesMergedKeys()) {
      int sent = partial.items.size() / (entry == null ? 1 : 2);
      int kept = result instanceof Map<?, ?> map ? map.size() : ((Collection<?>) result).size();
      if (kept < sent) {
        throw new CodecException(
            CodecException.Kind.MALFORMED,
            "expected %d different %s, got %d: some differ only in a component that this code does not know"
                .formatted(sent, entry == null ? "elements" : "keys", kept));
      }
    }
    return result;
  }

  private Object restore(WireReader in, Partial partial) throws CodecException {
    CollectionTraits marked = partial.traits;
    // The mark does not fit if the component had another type when it was written.
    if (marked != null && marked.kind().isMap == (entry != null)) {
      Object restored = restore(in, partial, marked);
      if (declared.isInstance(restored)) {
        return restored;
      }
    }
    return restore(in, partial, in.isState() ? stateDefault : messageDefault);
  }

  private Object restore(WireReader in, Partial partial, CollectionTraits wanted)
      throws CodecException {
    Object[] items = partial.items.toArray();
    CollectionTraits traits = wanted;
    if (in.isLimited() && traits.kind().hasKeys) {
      Collisions.check(items, entry == null ? 1 : 2);
      if (traits.kind() == CollectionKind.COPY_ON_WRITE_SET
          && items.length > COPY_ON_WRITE_SET_MAX) {
        traits = new CollectionTraits(CollectionKind.LINKED_HASH_SET, Wrapper.SYNCHRONIZED, null);
      }
    }
    Object backing = traits.create(items, keyType);
    return traits.wrap(partial.sharedId < 0 ? backing : in.share(partial.sharedId, backing));
  }

  @Override
  public boolean isImmutable() {
    return false;
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    Inspection found = Inspection.of(value);
    CollectionTraits traits = found.traits();
    Object[] copies = copyItems(copier, value);
    if (copies == null) {
      if (traits.kind().isImmutable()) {
        return value;
      }
      Object clone = cloneOf(found);
      if (clone != null) {
        return traits.wrap(clone);
      }
      copies = itemsOf(value);
    }
    Object copy = traits.wrap(traits.create(copies, keyType));
    if (!declared.isInstance(copy)) {
      throw new Copier.Impossible();
    }
    return copy;
  }

  /** Null if all items are deeply immutable. */
  private Object @Nullable [] copyItems(Copier copier, Object value) throws CodecException {
    if (keys.isImmutable() && (values == null || values.isImmutable())) {
      return null;
    }
    Object[] items = itemsOf(value);
    boolean hasCopy = false;
    for (int i = 0; i < items.length; i++) {
      Object copy = copier.copy(values == null || i % 2 == 0 ? keys : values, items[i]);
      if (copy != null && copy != items[i]) {
        items[i] = copy;
        hasCopy = true;
      }
    }
    return hasCopy ? items : null;
  }

  /** A clone keeps what the traits lack: the enum of an empty set, or a subclass's behaviour. */
  private static @Nullable Object cloneOf(Inspection found) {
    boolean isForeign = found.loss() != null;
    return switch (found.backing()) {
      case EnumSet<?> set -> set.clone();
      case EnumMap<?, ?> map -> map.clone();
      case HashMap<?, ?> map when isForeign -> map.clone();
      case IdentityHashMap<?, ?> map -> map.clone();
      case ArrayList<?> list when isForeign -> list.clone();
      default -> null;
    };
  }

  /** The elements, or keys and values in turn. */
  private static Object[] itemsOf(Object value) {
    if (!(value instanceof Map<?, ?> map)) {
      return ((Collection<?>) value).toArray(new Object[0]);
    }
    var items = new ArrayList<Object>(2 * map.size());
    map.forEach(
        (key, content) -> {
          items.add(key);
          items.add(content);
        });
    return items.toArray();
  }
}
