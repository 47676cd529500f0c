package io.roster.net.codec.internal;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a record, a map entry or a wrapper. Thread-safe. */
public final class Slots {

  /** One field. Compared by identity. */
  public static final class Slot {
    public final int number;
    public final Shape shape;
    public final boolean isImmutable;

    /** The prefix of error messages. */
    private final String location;

    private final boolean canBeLarge;

    public Slot(String location, int number, Shape shape) {
      this.location = location;
      this.number = number;
      this.shape = shape;
      isImmutable = shape.isImmutable();
      canBeLarge =
          !(shape instanceof Shape.Single(ValueCodec codec))
              || codec.wireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    public void write(WireWriter out, @Nullable Object value) throws CodecException {
      try {
        Object present = Shape.requireValue(value, "a value");
        StateWriter state = out.state();
        if (state != null && canBeLarge) {
          state.writeOrReuse(this, present);
        } else {
          shape.write(out, number, present);
        }
      } catch (CodecException e) {
        throw withLocation(e);
      }
    }

    public CodecException withLocation(CodecException cause) {
      return location.isEmpty()
          ? cause
          : new CodecException(cause.kind(), location + ": " + cause.getMessage(), cause);
    }
  }

  // Estimates of the heap.
  private static final int HEADER_BYTES = 16;
  private static final int FIELD_BYTES = 8;

  /** An empty text, array or collection. */
  private static final int CONTAINER_BYTES = 40;

  private final Slot[] slots;
  private final int heapBytes;
  private final Map<Integer, Integer> indexByNumber = new HashMap<>();
  private final int numberMax;

  public Slots(List<Slot> slots) {
    numberMax = slots.stream().mapToInt(slot -> slot.number).max().orElse(0);
    heapBytes = HEADER_BYTES + slots.stream().mapToInt(Slots::heapBytesOf).sum();
    this.slots = slots.toArray(Slot[]::new);
    for (int i = 0; i < slots.size(); i++) {
      indexByNumber.put(slots.get(i).number, i);
    }
  }

  private static int heapBytesOf(Slot slot) {
    return slot.shape instanceof Shape.Single(ValueCodec codec)
        ? heapBytesOf(codec, false)
        : FIELD_BYTES + CONTAINER_BYTES;
  }

  /** The heap of a value and its field, without what its own reading counts. */
  static int heapBytesOf(ValueCodec codec, boolean isBoxed) {
    if (codec instanceof MessageBody || codec instanceof EnumCodec) {
      return FIELD_BYTES;
    }
    return codec.wireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED
        ? FIELD_BYTES + CONTAINER_BYTES
        : FIELD_BYTES + (isBoxed ? HEADER_BYTES : 0);
  }

  public Slot get(int index) {
    return slots[index];
  }

  public @Nullable Slot find(int number) {
    int index = indexOf(number);
    return index < 0 ? null : slots[index];
  }

  public int numberMax() {
    return numberMax;
  }

  /** Reads up to the end of the message, and returns a value for each slot. */
  public Object[] read(WireReader in) throws CodecException, IOException {
    in.countHeap(heapBytes);
    var values = new @Nullable Object[slots.length];
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      int index = indexOf(WireFormat.getTagFieldNumber(tag));
      if (index < 0) {
        readMarkOrSkip(in, tag, values);
        continue;
      }
      try {
        values[index] = slots[index].shape.read(in, WireFormat.getTagWireType(tag), values[index]);
      } catch (CodecException e) {
        throw slots[index].withLocation(e);
      }
    }
    return finish(in, values);
  }

  @SuppressWarnings("NullAway") // the loop replaces every null
  private Object[] finish(WireReader in, @Nullable Object[] values) throws CodecException {
    for (int i = 0; i < values.length; i++) {
      try {
        values[i] = slots[i].shape.finish(in, values[i]);
      } catch (CodecException e) {
        throw slots[i].withLocation(e);
      }
    }
    return values;
  }

  private void readMarkOrSkip(WireReader in, int tag, @Nullable Object[] values)
      throws IOException {
    Mark mark = Mark.ofTag(tag);
    if (mark == null) {
      in.skipComponent(tag);
      return;
    }
    long varint = in.in().readRawVarint64();
    int index = indexOf(mark.number(varint));
    if (index >= 0) {
      values[index] = slots[index].shape.mark(in, mark, mark.content(varint), values[index]);
    }
  }

  /** -1 for an unknown field. Most records number their components in order. */
  private int indexOf(int number) {
    return number >= 1 && number <= slots.length && slots[number - 1].number == number
        ? number - 1
        : indexByNumber.getOrDefault(number, -1);
  }
}
