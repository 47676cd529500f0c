package io.roster.node.names.internal.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of a fixed size for a {@link RowMap}. One thread writes, and any thread reads.
 *
 * <p>A slot has a hash and the position of a record. A record has the fields of a packed row, the
 * name in Latin-1, and the number of an object: the rest of the row, or the whole row if it is not
 * packed. Records are only appended, and complete before a slot refers to them. A full segment is
 * replaced by a {@linkplain #rebuilt copy}, and its readers can go on.
 */
final class RowSegment {

  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(long[].class);
  private static final VarHandle OBJECT_AT = MethodHandles.arrayElementVarHandle(Object[].class);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  // The positions in a record. What a lookup reads is together at the end.
  private static final int EPOCH = 0;
  private static final int SINCE = 8;
  private static final int NUMBER = 16;
  private static final int TOKEN = 24;
  private static final int SERIAL = 32;
  private static final int OBJECT = 40;
  private static final int LENGTH = 44;
  private static final int NAME = 45;

  // No record is at these positions.
  private static final long UNUSED = 0;
  private static final long REMOVED = 1;
  private static final int FIRST_RECORD = 2;

  /** It has no room, so nothing ever changes it. */
  static final RowSegment EMPTY = new RowSegment(new long[1], new byte[0], new Object[0]);

  private final long[] slots;
  private final byte[] records;
  private final @Nullable Object[] objects;

  // Only the writer uses the following fields.
  private final Map<NodeId, Integer> nodes = new HashMap<>();
  private int usedSlots;
  private int usedBytes = FIRST_RECORD;
  private int usedObjects;
  private int rows;
  private int rowBytes;
  private int unsharedObjects;

  private RowSegment(long[] slots, byte[] records, @Nullable Object[] objects) {
    this.slots = slots;
    this.records = records;
    this.objects = objects;
  }

  int slotCount() {
    return slots.length;
  }

  /** The position of the name's slot, or -1. */
  int find(int hash, String name) {
    int mask = slots.length - 1;
    for (int i = hash & mask; ; i = (i + 1) & mask) {
      long slot = (long) SLOT.getAcquire(slots, i);
      if (slot == UNUSED) {
        return -1;
      }
      if (hasHash(slot, hash) && hasName((int) slot, name)) {
        return i;
      }
    }
  }

  /** How many names have this hash. */
  int count(int hash) {
    int count = 0;
    int mask = slots.length - 1;
    for (int i = hash & mask; slots[i] != UNUSED; i = (i + 1) & mask) {
      count += hasHash(slots[i], hash) ? 1 : 0;
    }
    return count;
  }

  private static boolean hasHash(long slot, int hash) {
    return (int) (slot >>> 32) == hash && slot != REMOVED;
  }

  private boolean hasName(int at, String name) {
    // Copying and comparing arrays takes fewer instructions than a loop over the characters.
    byte[] bytes = name.getBytes(ISO_8859_1);
    return length(at) == bytes.length
        && Arrays.equals(bytes, 0, bytes.length, records, at + NAME, at + NAME + bytes.length);
  }

  /** A short cut for the owner of {@link #row}. */
  @Nullable Pid owner(int position) {
    int at = (int) (long) SLOT.getAcquire(slots, position);
    if (at >= FIRST_RECORD
        && objects[(int) INT.get(records, at + OBJECT)] instanceof ClaimRow.Rest rest) {
      return new Pid(rest.node(), field(at, SERIAL));
    }
    ClaimRow row = row(position, null);
    return row == null ? null : row.owner();
  }

  /** The row in a slot, if any. A slot never gets another name, so the caller may know it. */
  @Nullable ClaimRow row(int position, @Nullable String name) {
    while (true) {
      int at = (int) (long) SLOT.getAcquire(slots, position);
      if (at < FIRST_RECORD) {
        return null;
      }
      Object object = OBJECT_AT.getAcquire(objects, (int) INT.get(records, at + OBJECT));
      if (object instanceof ClaimRow.Rest rest) {
        return new ClaimRow.Packed(
            name == null ? new String(records, at + NAME, length(at), ISO_8859_1) : name,
            rest,
            field(at, SERIAL),
            field(at, EPOCH),
            field(at, SINCE),
            field(at, NUMBER),
            field(at, TOKEN));
      }
      if (object != null) { // otherwise the slot has just changed
        return (ClaimRow) object;
      }
    }
  }

  private long field(int at, int field) {
    return (long) LONG.get(records, at + field);
  }

  private int length(int at) {
    return records[at + LENGTH] & 0xff;
  }

  boolean hasRoomFor(String name) {
    return (usedSlots + 1) * 4L <= slots.length * 3L
        && usedBytes + NAME + name.length() <= records.length
        && usedObjects < objects.length;
  }

  /** Whether a copy would free most of its memory. */
  boolean isMostlyEmpty() {
    return slots.length > 64 && (rows < slots.length / 16 || rowBytes < records.length / 4);
  }

  /** Replaces the row at {@code position}, or adds one if that is negative. Needs room. */
  void put(int position, int hash, ClaimRow row) {
    String name = row.name();
    int at = allocate(NAME + name.length());
    records[at + LENGTH] = (byte) name.length();
    for (int i = 0; i < name.length(); i++) {
      records[at + NAME + i] = (byte) name.charAt(i);
    }
    if (row instanceof ClaimRow.Packed packed) {
      LONG.set(records, at + EPOCH, packed.epoch());
      LONG.set(records, at + SINCE, packed.since());
      LONG.set(records, at + NUMBER, packed.number());
      LONG.set(records, at + SERIAL, packed.serial());
      LONG.set(records, at + TOKEN, packed.token());
      setObject(at, packed.rest());
    } else {
      setObject(at, row);
    }
    setSlot(position < 0 ? takeSlot(hash) : position, ((long) hash << 32) | at);
  }

  void remove(int position) {
    setSlot(position, REMOVED);
  }

  private int allocate(int bytes) {
    rows++;
    rowBytes += bytes;
    usedBytes += bytes;
    return usedBytes - bytes;
  }

  private void setObject(int at, Object object) {
    int number = usedObjects;
    if (object instanceof ClaimRow.Rest rest && rest.isPlain()) {
      number = nodes.computeIfAbsent(rest.node(), _ -> usedObjects);
    } else {
      unsharedObjects++;
    }
    if (number == usedObjects) {
      objects[usedObjects++] = object;
    }
    INT.set(records, at + OBJECT, number);
  }

  private int takeSlot(int hash) {
    int i = hash & (slots.length - 1);
    while (slots[i] != UNUSED) {
      i = (i + 1) & (slots.length - 1);
    }
    usedSlots++;
    return i;
  }

  private void setSlot(int position, long slot) {
    int former = (int) slots[position];
    SLOT.setVolatile(slots, position, slot);
    if (former >= FIRST_RECORD) {
      rows--;
      rowBytes -= NAME + length(former);
      int number = (int) INT.get(records, former + OBJECT);
      if (!(objects[number] instanceof ClaimRow.Rest rest && rest.isPlain())) {
        unsharedObjects--;
        OBJECT_AT.setRelease(objects, number, (Object) null);
      }
    }
  }

  /** A copy without garbage, and with room for half as many rows again. */
  RowSegment rebuilt() {
    var next =
        new RowSegment(
            new long[Integer.highestOneBit(4 * rows + 16)],
            new byte[rowBytes + rowBytes / 2 + 512],
            new Object[2 * (unsharedObjects + nodes.size()) + rows / 16 + 4]);
    for (long slot : slots) {
      int from = (int) slot;
      if (from >= FIRST_RECORD) {
        int hash = (int) (slot >>> 32);
        int at = next.allocate(NAME + length(from));
        System.arraycopy(records, from, next.records, at, NAME + length(from));
        next.setObject(at, requireNonNull(objects[(int) INT.get(records, from + OBJECT)]));
        next.slots[next.takeSlot(hash)] = ((long) hash << 32) | at;
      }
    }
    return next;
  }

  /** The current rows, for reading only. It shares the records, which never change. */
  RowSegment frozen() {
    return new RowSegment(slots.clone(), records, objects.clone());
  }
}
