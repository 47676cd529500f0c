package io.roster.node.fleet.internal.host.job;

import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The order in which waiting jobs start. Their owners take turns, and each owner's jobs start in
 * the order in which they became ready. Not thread-safe.
 */
final class JobTurns {

  /** {@code isUnreadable} if some node could not read its input. */
  record Entry(String key, String owner, long readyMillis, boolean isUnreadable) {

    static Entry of(String key, JobState state) {
      String owner = state.job().orElseThrow().owner().worker();
      return new Entry(key, owner, state.readyMillis(), state.isUnreadable());
    }
  }

  private static final Comparator<Entry> ORDER =
      comparingLong(Entry::readyMillis).thenComparing(Entry::key);

  private final int sizeMax;
  private final Map<String, Entry> byKey = new HashMap<>();

  /** The first owner has the next turn. No line is empty. */
  private final SequencedMap<String, NavigableSet<Entry>> lines = new LinkedHashMap<>();

  /** No line was longer when it last grew. */
  private NavigableSet<Entry> longest = new TreeSet<>(ORDER);

  JobTurns(int sizeMax) {
    this.sizeMax = sizeMax;
  }

  int size() {
    return byKey.size();
  }

  boolean contains(String key) {
    return byKey.containsKey(key);
  }

  /** If it is full, it forgets the last job of the owner with the most. */
  void add(Entry entry) {
    if (byKey.putIfAbsent(entry.key, entry) != null) {
      return;
    }
    NavigableSet<Entry> line = lines.computeIfAbsent(entry.owner, _ -> new TreeSet<>(ORDER));
    line.add(entry);
    if (line.size() >= longest.size()) {
      longest = line;
    }
    if (byKey.size() > sizeMax) {
      remove(longest.getLast().key);
    }
  }

  Optional<Entry> poll() {
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    NavigableSet<Entry> line = lines.firstEntry().getValue();
    Entry next = line.getFirst();
    lines.putLast(next.owner, line);
    remove(next.key);
    return Optional.of(next);
  }

  void remove(String key) {
    Entry entry = byKey.remove(key);
    if (entry != null) {
      NavigableSet<Entry> line = requireNonNull(lines.get(entry.owner));
      line.remove(entry);
      if (line.isEmpty()) {
        lines.remove(entry.owner);
      }
    }
  }

  void retain(Predicate<String> isWanted) {
    List.copyOf(byKey.keySet()).stream().filter(isWanted.negate()).forEach(this::remove);
  }
}
