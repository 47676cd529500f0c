package io.roster.net.codec.internal;

import io.roster.net.codec.internal.Slots.Slot;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts of the previous snapshot by the identity of their values. The parts inside a part
 * are indexed only when its field has another value, so an unchanged field takes constant time. Not
 * thread-safe.
 */
@SuppressWarnings("IdentityHashMapUsage") // equality would take as long as encoding
final class PartIndex {

  private static final class OfSlot {
    final Map<Object, StatePart> byValue = new IdentityHashMap<>(2);
    List<StatePart> unopened = new ArrayList<>();
  }

  private final Map<Slot, OfSlot> bySlot = new IdentityHashMap<>(4);

  PartIndex(StatePart previous) {
    addChildren(previous);
  }

  private void addChildren(StatePart parent) {
    for (StatePart.Child child : parent.children) {
      StatePart.Origin origin = child.part().origin;
      if (origin != null && origin.slot() != null) {
        OfSlot parts = bySlot.computeIfAbsent(origin.slot(), absent -> new OfSlot());
        parts.byValue.put(origin.value(), child.part());
        parts.unopened.add(child.part());
      }
    }
  }

  /** A part is not used at a greater depth, where it might exceed the limit. */
  @Nullable StatePart find(Slot slot, Object value, int depth) {
    OfSlot parts = bySlot.get(slot);
    if (parts == null) {
      return null;
    }
    StatePart part = parts.byValue.get(value);
    if (part != null && part.origin != null && depth <= part.origin.depth()) {
      return part;
    }
    if (!parts.unopened.isEmpty()) {
      List<StatePart> replaced = parts.unopened;
      parts.unopened = new ArrayList<>();
      replaced.forEach(this::addChildren);
    }
    return null;
  }
}
