package io.roster.node.fleet.internal.host.job;

import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNullElseGet;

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

  /** Each paused owner costs a call every second. */
  private static final int PAUSED_MAX = 100;

  private final int sizeMax;
  private final Map<String, Entry> byKey = new HashMap<>();

  /** The first owner has the next turn. No line is empty. */
  private final SequencedMap<String, NavigableSet<Entry>> lines = new LinkedHashMap<>();

  /** The lines of the owners that get no turn for now. They can be empty. */
  private final Map<String, NavigableSet<Entry>> paused = new HashMap<>();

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
    NavigableSet<Entry> line = lineOf(entry.owner);
    line.add(entry);
    if (line.size() >= longest.size()) {
      longest = line;
    }
    if (byKey.size() > sizeMax) {
      remove(longest.getLast().key);
    }
  }

  private NavigableSet<Entry> lineOf(String owner) {
    NavigableSet<Entry> line = paused.get(owner);
    return line != null ? line : lines.computeIfAbsent(owner, _ -> new TreeSet<>(ORDER));
  }

  /** Returns false if the owner was paused already, or too many others are. */
  boolean pause(String owner) {
    if (paused.containsKey(owner) || paused.size() >= PAUSED_MAX) {
      return false;
    }
    paused.put(owner, requireNonNullElseGet(lines.remove(owner), () -> new TreeSet<>(ORDER)));
    return true;
  }

  boolean hasPausedJobs(String owner) {
    NavigableSet<Entry> line = paused.get(owner);
    return line != null && !line.isEmpty();
  }

  void resume(String owner) {
    NavigableSet<Entry> line = paused.remove(owner);
    if (line != null && !line.isEmpty()) {
      lines.put(owner, line);
    }
  }

  boolean hasNext() {
    return !lines.isEmpty();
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
      NavigableSet<Entry> line = lineOf(entry.owner);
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
