package io.roster.node.names.internal.history;

import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.internal.history.OwnerEnd.Shelf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The latest notes that fit into a number of bytes. A busy name displaces its own notes, and many
 * names displace only notes of the same {@link Shelf}. Thread-safe.
 */
final class NoteShelves {
  static final int NOTES_PER_NAME = 64;

  private final Map<Shelf, RecentMap<String, OfName>> shelves = new EnumMap<>(Shelf.class);
  private final int nameBytesMax;
  private long sinceMs;

  private static final class OfName {
    final Deque<OwnerNote> notes = new ArrayDeque<>(1);
    int bytes;
    long sinceMs;
  }

  NoteShelves(int bytesMax, long startMs) {
    int shelfBytes = bytesMax / Shelf.values().length;
    nameBytesMax = shelfBytes / 4;
    sinceMs = startMs;
    for (Shelf shelf : Shelf.values()) {
      shelves.put(
          shelf,
          new RecentMap<>(
              shelfBytes,
              (_, it) -> it.bytes,
              (_, it) -> sinceMs = Math.max(sinceMs, it.notes.getLast().atMs())));
    }
  }

  synchronized void add(OwnerNote note) {
    // An owner that has returned must not look unreachable again when its real end is forgotten.
    boolean corrects = note.cause().shelf == Shelf.ROUTINE && hasOwner(Shelf.NODES, note);
    RecentMap<String, OfName> shelf = shelf(corrects ? Shelf.NODES : note.cause().shelf);
    OfName known = Objects.requireNonNullElseGet(shelf.get(note.name()), OfName::new);
    shelf.remove(note.name()); // before its weight changes
    while (known.notes.size() >= NOTES_PER_NAME || known.bytes > nameBytesMax) {
      OwnerNote oldest = known.notes.removeFirst();
      known.bytes -= oldest.bytes();
      known.sinceMs = oldest.atMs();
    }
    known.notes.add(note);
    known.bytes += note.bytes();
    shelf.put(note.name(), known);
  }

  private boolean hasOwner(Shelf shelf, OwnerNote note) {
    OfName known = shelf(shelf).get(note.name());
    return known != null
        && known.notes.stream()
            .anyMatch(
                it -> it.grant().number() == note.grant().number() && it.key().equals(note.key()));
  }

  synchronized List<OwnerNote> of(String name) {
    return entries(name).flatMap(it -> it.notes.stream()).toList();
  }

  /** No later note of this name has been displaced. */
  synchronized long sinceMs(String name) {
    return entries(name).mapToLong(it -> it.sinceMs).reduce(sinceMs, Math::max);
  }

  /** The last note of each name that has not ended routinely: by shelf, and then newest first. */
  synchronized List<OwnerNote> losses() {
    return Stream.of(Shelf.SPLITS, Shelf.NODES, Shelf.FAILURES)
        .flatMap(it -> List.copyOf(shelf(it).view().values()).reversed().stream())
        .map(it -> it.notes.getLast())
        .toList();
  }

  private Stream<OfName> entries(String name) {
    return shelves.values().stream().flatMap(it -> Stream.ofNullable(it.get(name)));
  }

  private RecentMap<String, OfName> shelf(Shelf shelf) {
    return Objects.requireNonNull(shelves.get(shelf));
  }
}
