package io.roster.node.names.internal.gate;

import com.google.common.hash.Hashing;
import io.roster.core.identity.ProcessName;

/** A set of names that errs only by including too many. Without room to grow, it includes all. */
final class NameHashes {
  private static final int[] NONE = {};
  private static final int SLOTS_MIN = 16;

  /** The bytes that several sets have left. */
  static final class Room {
    private int bytes;

    Room(int bytes) {
      this.bytes = bytes;
    }
  }

  private final Room room;

  /** At most half full. Zero marks a free slot. */
  private int[] slots = NONE;

  private int size;
  private boolean hasAll;

  NameHashes(Room room) {
    this.room = room;
  }

  static int hash(ProcessName name) {
    int hash = Hashing.murmur3_32_fixed().hashUnencodedChars(name.value()).asInt();
    return hash == 0 ? 1 : hash;
  }

  boolean contains(int hash) {
    return hasAll || (size > 0 && slots[slotOf(hash)] == hash);
  }

  void add(int hash) {
    if (contains(hash)) {
      return;
    }
    if (2 * size < slots.length || grow()) {
      slots[slotOf(hash)] = hash;
      size++;
    } else {
      includeAll();
    }
  }

  void includeAll() {
    clear();
    hasAll = true;
  }

  void clear() {
    room.bytes += slots.length * Integer.BYTES;
    slots = NONE;
    size = 0;
    hasAll = false;
  }

  private boolean grow() {
    int more = Math.max(SLOTS_MIN, slots.length);
    if (room.bytes < more * Integer.BYTES) {
      return false;
    }
    room.bytes -= more * Integer.BYTES;
    int[] before = slots;
    slots = new int[before.length + more];
    for (int hash : before) {
      if (hash != 0) {
        slots[slotOf(hash)] = hash;
      }
    }
    return true;
  }

  private int slotOf(int hash) {
    int mask = slots.length - 1;
    int slot = hash & mask;
    while (slots[slot] != 0 && slots[slot] != hash) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }
}
