package io.roster.node.names.internal.table;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of a fixed size for a {@link RowMap}. One thread writes, and any thread reads.
 *
 * <p>A slot has a hash and the position of a record. A record has the fields of a packed row, the
 * name in Latin-1, a {@link RowTail}, and the number of an object: the rest of the row, or the
 * whole row if it is not packed. Records are only appended, and complete before a slot refers to
 * them. A full segment is replaced by a {@linkplain #rebuilt copy}, and its readers can go on.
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
  private static final int SERIAL = 16;
  private static final int OBJECT = 24;
  private static final int TAIL_LENGTH = 28;
  private static final int LENGTH = 29;
  private static final int NAME = 30;

  private static final int RECORD_BYTES_MAX = NAME + ProcessName.BYTES_MAX + RowTail.BYTES_MAX;

  /** G1 gives a large array whole regions, which can double its size. */
  private static final int PAGE_BITS = 15;

  private static final int PAGE_BYTES = 1 << PAGE_BITS;

  // No record is at these positions.
  private static final long UNUSED = 0;
  private static final long REMOVED = 1;
  private static final int FIRST_RECORD = 2;

  /** It has no room, so nothing ever changes it. */
  static final RowSegment EMPTY = new RowSegment(new long[1], new byte[0][], 0, new Object[0]);

  private final long[] slots;

  /** A record is wholly in the page in which it begins. */
  private final byte[][] pages;

  private final int capacity;
  private final @Nullable Object[] objects;

  // Only the writer uses the following fields.
  private final Map<NodeId, Integer> nodes = new HashMap<>();
  private int usedSlots;
  private int usedBytes = FIRST_RECORD;
  private int usedObjects;
  private int rows;
  private int rowBytes;
  private int unsharedObjects;

  private RowSegment(long[] slots, byte[][] pages, int capacity, @Nullable Object[] objects) {
    this.slots = slots;
    this.pages = pages;
    this.capacity = capacity;
    this.objects = objects;
  }

  Iterator<ClaimRow> rows() {
    return new AbstractIterator<>() {
      private int position;

      @Override
      protected @Nullable ClaimRow computeNext() {
        while (position < slots.length) {
          ClaimRow row = row(position++, null);
          if (row != null) {
            return row;
          }
        }
        return endOfData();
      }
    };
  }

  /** The position of the name's slot, or -1. */
  int find(int hash, String name) {
    for (int i = firstSlot(hash); ; i = nextSlot(i)) {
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
    for (int i = firstSlot(hash); slots[i] != UNUSED; i = nextSlot(i)) {
      count += hasHash(slots[i], hash) ? 1 : 0;
    }
    return count;
  }

  /** The highest bits of the hash have chosen the segment. */
  private int firstSlot(int hash) {
    return (int) ((Integer.toUnsignedLong(hash << RowMap.SEGMENT_BITS_MAX) * slots.length) >>> 32);
  }

  private int nextSlot(int position) {
    return position + 1 == slots.length ? 0 : position + 1;
  }

  private static boolean hasHash(long slot, int hash) {
    return (int) (slot >>> 32) == hash && slot != REMOVED;
  }

  private boolean hasName(int at, String name) {
    // Copying and comparing arrays takes fewer instructions than a loop over the characters.
    byte[] bytes = name.getBytes(ISO_8859_1);
    int from = offset(at) + NAME;
    return Arrays.equals(bytes, 0, bytes.length, page(at), from, from + length(at));
  }

  /** A short cut for the owner of {@link #row}. */
  @Nullable Pid owner(int position) {
    int at = (int) (long) SLOT.getAcquire(slots, position);
    if (at >= FIRST_RECORD && objects[objectOf(at)] instanceof ClaimRow.Rest rest) {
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
      Object object = OBJECT_AT.getAcquire(objects, objectOf(at));
      if (object instanceof ClaimRow.Rest rest) {
        return packedAt(at, rest, name);
      }
      if (object != null) { // otherwise the slot has just changed
        return (ClaimRow) object;
      }
    }
  }

  private ClaimRow.Packed packedAt(int at, ClaimRow.Rest rest, @Nullable String name) {
    byte[] page = page(at);
    int from = offset(at) + NAME;
    long epoch = field(at, EPOCH);
    var head =
        new ClaimRow.Packed(
            name == null ? new String(page, from, length(at), ISO_8859_1) : name,
            rest,
            field(at, SERIAL),
            epoch,
            field(at, SINCE),
            epoch,
            0);
    int tailBytes = page[offset(at) + TAIL_LENGTH];
    return tailBytes == 0 ? head : RowTail.decode(head, page, from + length(at), tailBytes);
  }

  private byte[] page(int at) {
    return pages[at >>> PAGE_BITS];
  }

  private static int offset(int at) {
    return at & (PAGE_BYTES - 1);
  }

  private int objectOf(int at) {
    return (int) INT.get(page(at), offset(at) + OBJECT);
  }

  private int size(int at) {
    return NAME + length(at) + page(at)[offset(at) + TAIL_LENGTH];
  }

  private long field(int at, int field) {
    return (long) LONG.get(page(at), offset(at) + field);
  }

  private int length(int at) {
    return page(at)[offset(at) + LENGTH] & 0xff;
  }

  boolean hasRoom() {
    return (usedSlots + 1) * 4L <= slots.length * 3L
        && usedBytes < capacity
        && usedObjects < objects.length;
  }

  /** Whether a copy would free most of its memory. */
  boolean isMostlyEmpty() {
    return slots.length > 64 && (rows < slots.length / 16 || rowBytes < capacity / 4);
  }

  /** Replaces the row at {@code position}, or adds one if that is negative. Needs room. */
  void put(int position, int hash, ClaimRow row) {
    String name = row.name();
    String text = row instanceof ClaimRow.Packed it ? RowTail.textOf(it.rest().metadata()) : "";
    byte[] tail = row instanceof ClaimRow.Packed it ? RowTail.encode(it, text) : RowTail.NONE;
    int at = allocate(NAME + name.length() + tail.length);
    byte[] page = page(at);
    int start = offset(at);
    page[start + LENGTH] = (byte) name.length();
    for (int i = 0; i < name.length(); i++) {
      page[start + NAME + i] = (byte) name.charAt(i);
    }
    if (row instanceof ClaimRow.Packed packed) {
      LONG.set(page, start + EPOCH, packed.epoch());
      LONG.set(page, start + SINCE, packed.since());
      LONG.set(page, start + SERIAL, packed.serial());
      page[start + TAIL_LENGTH] = (byte) tail.length;
      System.arraycopy(tail, 0, page, start + NAME + name.length(), tail.length);
      setObject(at, text.isEmpty() ? packed.rest() : packed.rest().withMetadata(Map.of()));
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
    INT.set(page(at), offset(at) + OBJECT, number);
  }

  private int takeSlot(int hash) {
    int i = firstSlot(hash);
    while (slots[i] != UNUSED) {
      i = nextSlot(i);
    }
    usedSlots++;
    return i;
  }

  private void setSlot(int position, long slot) {
    int former = (int) slots[position];
    SLOT.setVolatile(slots, position, slot);
    if (former >= FIRST_RECORD) {
      rows--;
      rowBytes -= size(former);
      int number = objectOf(former);
      if (!(objects[number] instanceof ClaimRow.Rest rest && rest.isPlain())) {
        unsharedObjects--;
        OBJECT_AT.setRelease(objects, number, (Object) null);
      }
    }
  }

  /** A copy without garbage, and with room for a quarter more rows. */
  RowSegment rebuilt() {
    int bytes = rowBytes + rowBytes / 4 + 256;
    var empty = new byte[Math.ceilDiv(bytes, PAGE_BYTES)][];
    Arrays.setAll(
        empty, i -> new byte[Math.min(PAGE_BYTES, bytes - i * PAGE_BYTES) + RECORD_BYTES_MAX]);
    var next =
        new RowSegment(
            new long[2 * rows + 16],
            empty,
            bytes,
            new Object[2 * (unsharedObjects + nodes.size()) + rows / 16 + 4]);
    for (long slot : slots) {
      int from = (int) slot;
      if (from >= FIRST_RECORD) {
        int hash = (int) (slot >>> 32);
        int at = next.allocate(size(from));
        System.arraycopy(page(from), offset(from), next.page(at), offset(at), size(from));
        next.setObject(at, requireNonNull(objects[objectOf(from)]));
        next.slots[next.takeSlot(hash)] = ((long) hash << 32) | at;
      }
    }
    return next;
  }

  /** The current rows, for reading only. It shares the records, which never change. */
  RowSegment frozen() {
    return new RowSegment(slots.clone(), pages, capacity, objects.clone());
  }
}
