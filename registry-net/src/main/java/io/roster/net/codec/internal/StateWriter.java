package io.roster.net.codec.internal;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.LossyState.Loss;
import io.roster.net.codec.internal.Slots.Slot;
import io.roster.net.codec.internal.StatePart.Child;
import io.roster.net.codec.internal.StatePart.Origin;
import io.roster.net.codec.internal.collection.Inspection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes one state. It counts the mutable objects, marks those that are shared, and moves each
 * large immutable field out of the buffer into a {@link StatePart}. Not thread-safe.
 */
public final class StateWriter {

  /** A smaller field is encoded faster than it is looked up. */
  private static final int PART_BYTES_MIN = 256;

  private final WireWriter out;
  private final @Nullable PartIndex previous;
  private final SharedParts shared;

  /** Whether an earlier pass has found the shared objects. */
  private final boolean marksShared;

  /** The parts that belong into the buffer, by offset. */
  private final List<Child> parts = new ArrayList<>();

  private int partBytes;
  private int mutables;
  private boolean isInConstant;
  private boolean needsLoadCheck;

  private final List<Loss> losses = new ArrayList<>();

  public StateWriter(int bytesMax, @Nullable StatePart previous, SharedParts shared) {
    this.previous =
        previous == null || previous.children.isEmpty() ? null : new PartIndex(previous);
    this.shared = shared;
    marksShared = !shared.isEmpty();
    out = new WireWriter(bytesMax, this);
  }

  /** Notes behaviour that the bytes lack. */
  void onLoss(Loss loss) {
    losses.add(loss);
    mutables++; // a part that is reused would not report its loss again
  }

  public List<Loss> losses() {
    return losses;
  }

  public StatePart write(MessageBody body, Object state) throws CodecException {
    body.writeWhole(out, state);
    out.requireRoom(0);
    if (shared.hasViewOfOwnMap()) {
      onLoss(new Loss("the link between a map and its keySet() or values()", Map.class));
    }
    return cut(0, 0, mutables == 0 ? new Origin(null, state, 0) : null);
  }

  void writeOrReuse(Slot slot, Object value) throws CodecException {
    StatePart known = previous == null ? null : previous.find(slot, value, out.depth());
    if (known != null) {
      append(known);
      return;
    }
    int start = out.size();
    int firstPart = parts.size();
    int mutablesBefore = mutables;
    slot.shape.write(out, slot.number, value);
    if (mutables == mutablesBefore && !isInConstant && out.size() - start >= PART_BYTES_MIN) {
      append(cut(start, firstPart, new Origin(slot, value, out.depth())));
    }
  }

  private void append(StatePart part) throws CodecException {
    out.requireRoom(part.size());
    parts.add(new Child(out.size(), part));
    partBytes += part.size();
  }

  /** Makes a part of the buffer from {@code start} on and the parts from {@code firstPart} on. */
  private StatePart cut(int start, int firstPart, @Nullable Origin origin) {
    if (firstPart == parts.size()) {
      return new StatePart(origin, out.cut(start), List.of());
    }
    List<Child> inside = parts.subList(firstPart, parts.size());
    var children = new ArrayList<Child>(inside.size());
    for (Child child : inside) {
      children.add(new Child(child.offset() - start, child.part()));
      partBytes -= child.part().size();
    }
    inside.clear();
    return new StatePart(origin, out.cut(start), children);
  }

  int partBytes() {
    return partBytes;
  }

  int partBytesAfter(int offset) {
    int bytes = 0;
    for (int i = parts.size() - 1; i >= 0 && parts.get(i).offset() > offset; i--) {
      bytes += parts.get(i).part().size();
    }
    return bytes;
  }

  void shiftPartsAfter(int offset, int distance) {
    for (int i = parts.size() - 1; i >= 0 && parts.get(i).offset() > offset; i--) {
      parts.set(i, new Child(parts.get(i).offset() + distance, parts.get(i).part()));
    }
  }

  /** Writes the form of an immutable value. The form may be mutable, but nobody keeps it. */
  public void writeConstant(ValueCodec codec, Object form) throws CodecException {
    boolean before = isInConstant;
    isInConstant = true;
    codec.write(out, form);
    isInConstant = before;
  }

  /** The number of mutable objects so far. */
  public int mutables() {
    return mutables;
  }

  public void onUnknownMutable() {
    if (!isInConstant) {
      mutables++;
    }
  }

  /** Call it after the object has been written as the field {@code number}. */
  void onMutable(Object mutable, Mark mark, int number) throws CodecException {
    if (isInConstant) {
      return;
    }
    mutables++;
    if (!marksShared) {
      shared.add(mutable);
      return;
    }
    Integer id = shared.idOf(mutable);
    if (id != null) {
      mark.write(out, number, id);
    }
  }

  void onMutableCollection(Inspection collection, int number) throws CodecException {
    if (collection.isView()) {
      shared.addView(collection.backing());
    }
    onMutable(collection.backing(), Mark.SHARED_COLLECTION, number);
  }

  public void requireLoadCheck() {
    needsLoadCheck = true;
  }

  /** Whether a constructor might refuse the state. */
  public boolean needsLoadCheck() {
    return needsLoadCheck;
  }
}
