package io.roster.node.names.internal.history;

import com.google.common.base.CharMatcher;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.OwnerEnd.Shelf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The latest notes that fit into a number of bytes. A busy name displaces its own notes, and many
 * names displace only notes of the same {@link Shelf}. Thread-safe.
 */
final class NoteShelves {
  static final int NOTES_PER_NAME = 64;
  static final int RARE_PER_FAMILY = 16;
  private static final CharMatcher FAMILY_END = CharMatcher.anyOf("/:0123456789");

  private final Map<Shelf, RecentMap<String, OfName>> shelves = new EnumMap<>(Shelf.class);
  private final Multiset<String> rareFamilies = HashMultiset.create();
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
              shelfBytes, (_, it) -> it.bytes, (name, it) -> displaced(shelf, name, it)));
    }
  }

  private void displaced(Shelf from, String name, OfName known) {
    sinceMs = Math.max(sinceMs, known.notes.getLast().atMs());
    if (from == Shelf.RARE) {
      rareFamilies.remove(familyOf(name));
    } else if (from != Shelf.ROUTINE) {
      if (shelf(Shelf.RARE).get(name) == null) {
        if (rareFamilies.count(familyOf(name)) >= RARE_PER_FAMILY) {
          return;
        }
        rareFamilies.add(familyOf(name));
      }
      known.notes.forEach(it -> append(Shelf.RARE, it));
    }
  }

  private static String familyOf(String name) {
    int start = name.startsWith(Claim.LOCK_PREFIX) ? Claim.LOCK_PREFIX.length() : 0;
    int end = FAMILY_END.indexIn(name, start);
    return end < 0 ? name : name.substring(0, end);
  }

  synchronized void add(OwnerNote note) {
    // An owner that has returned must not look unreachable again when its real end is forgotten.
    if (hasOwner(Shelf.RARE, note)) {
      append(Shelf.RARE, note);
    } else if (note.cause().shelf != Shelf.SPLITS && hasOwner(Shelf.NODES, note)) {
      append(Shelf.NODES, note);
    } else {
      append(note.cause().shelf, note);
    }
  }

  private void append(Shelf to, OwnerNote note) {
    RecentMap<String, OfName> shelf = shelf(to);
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

  /** The last note of each name that has not ended routinely. Each shelf has its newest first. */
  List<OwnerNote> losses() {
    return inTurns(
        Stream.of(Shelf.SPLITS, Shelf.RARE, Shelf.NODES, Shelf.FAILURES)
            .map(this::newestFirst)
            .toList());
  }

  private synchronized List<OwnerNote> newestFirst(Shelf shelf) {
    return shelf(shelf).view().values().stream().map(it -> it.notes.getLast()).toList().reversed();
  }

  /** Takes one of each list in turn, so that a limit cuts only the long lists. */
  static List<OwnerNote> inTurns(List<List<OwnerNote>> lists) {
    return IntStream.range(0, lists.stream().mapToInt(List::size).max().orElse(0))
        .boxed()
        .flatMap(i -> lists.stream().filter(it -> i < it.size()).map(it -> it.get(i)))
        .toList();
  }

  private Stream<OfName> entries(String name) {
    return shelves.values().stream().flatMap(it -> Stream.ofNullable(it.get(name)));
  }

  private RecentMap<String, OfName> shelf(Shelf shelf) {
    return Objects.requireNonNull(shelves.get(shelf));
  }
}
