package io.roster.node.fleet.internal.shard;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's cache of which node owns each shard. If an entry is outdated, opening that shard
 * fails, and the store returns the current ownership. Confined to its node's thread, except for
 * {@link #find}, {@link #all} and {@link #declaredAfter}.
 */
public final class Directory {

  /** The order of names in the store. */
  public static final Comparator<String> BY_BYTES =
      Comparator.comparing(
          ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator());

  private static final int TOMBSTONES_MAX = 10_000;

  private final Map<ShardId, Ownership> ownerships = new ConcurrentHashMap<>();

  /** The names of the declared workers among them. */
  private final NavigableSet<String> declared = new ConcurrentSkipListSet<>(BY_BYTES);

  /** What has changed while a reading of all ownerships is under way, and is therefore newer. */
  private @Nullable Set<ShardId> touched;

  /**
   * The generations of stopped workers, whose ownerships may still be in the store or in a frame.
   */
  private final SequencedMap<ShardId, Long> tombstones = new LinkedHashMap<>();

  private long lastTerm;
  private long declarations;
  private Consumer<ShardId> watcher = _ -> {};

  /** Tells the one watcher of each ownership that is put or removed, after the change. */
  void watch(Consumer<ShardId> onChanged) {
    watcher = onChanged;
  }

  public Optional<Ownership> find(ShardId shard) {
    return Optional.ofNullable(ownerships.get(shard));
  }

  /** The alias of a shard's type; empty for an unknown declared worker. Thread-safe. */
  public Optional<String> typeOf(ShardId shard) {
    return shard.isDeclared() ? find(shard).map(Ownership::type) : Optional.of(shard.name());
  }

  public Collection<Ownership> all() {
    return Collections.unmodifiableCollection(ownerships.values());
  }

  /** The next {@code limit} declared workers, in the order of {@link #BY_BYTES}. */
  public List<Ownership> declaredAfter(String name, int limit) {
    return Streams.stream(declared.tailSet(name, false).iterator())
        .flatMap(it -> find(new ShardId(it, ShardId.DECLARED)).stream())
        .limit(limit)
        .toList();
  }

  /** Grows when a worker is declared or stopped. */
  public long declarations() {
    return declarations;
  }

  /** A term above all known ones. The clock keeps it so after a restore of the store. */
  long nextTerm(long nowMicros) {
    lastTerm = Math.max(lastTerm + 1, nowMicros);
    return lastTerm;
  }

  /** Takes an ownership that the store has just returned. */
  void put(Ownership ownership) {
    if (hasTombstone(ownership)) {
      return;
    }
    Ownership before = ownerships.put(ownership.shard(), ownership);
    if (ownership.shard().isDeclared()
        && (before == null || before.generation() != ownership.generation())) {
      declarations++;
      declared.add(ownership.shard().name());
    }
    lastTerm = Math.max(lastTerm, ownership.term());
    touch(ownership.shard());
  }

  /** Takes an ownership from another node. Returns whether it is newer. */
  boolean merge(Ownership ownership) {
    if (hasTombstone(ownership)) {
      return false;
    }
    Ownership known = ownerships.get(ownership.shard());
    boolean isNewer =
        known == null
            || ownership.term() > known.term()
            || (ownership.term() == known.term() && ownership.owner().isEmpty());
    if (isNewer) {
      put(ownership);
    }
    return isNewer;
  }

  boolean knowsLaterTerm(Ownership ownership) {
    return find(ownership.shard()).filter(it -> it.term() > ownership.term()).isPresent();
  }

  /** Ignores this generation of a declared worker from now on. Returns whether it was known. */
  boolean markStopped(Ownership ownership) {
    tombstones.putLast(ownership.shard(), ownership.generation());
    if (tombstones.size() > TOMBSTONES_MAX) {
      tombstones.pollFirstEntry();
    }
    boolean isKnown = find(ownership.shard()).filter(this::hasTombstone).isPresent();
    if (isKnown) {
      remove(ownership.shard());
    }
    return isKnown;
  }

  /** The store may have lost the stops. */
  void clearTombstones() {
    tombstones.clear();
  }

  boolean hasTombstone(Ownership ownership) {
    return ownership.shard().isDeclared()
        && Objects.equals(tombstones.get(ownership.shard()), ownership.generation());
  }

  void remove(ShardId shard) {
    declarations += forget(shard) && shard.isDeclared() ? 1 : 0;
    touch(shard);
  }

  /** Returns whether the shard was known. */
  private boolean forget(ShardId shard) {
    if (shard.isDeclared()) {
      declared.remove(shard.name());
    }
    return ownerships.remove(shard) != null;
  }

  private void touch(ShardId shard) {
    if (touched != null) {
      touched.add(shard);
    }
    watcher.accept(shard);
  }

  boolean isReading() {
    return touched != null;
  }

  void beginReading() {
    touched = new HashSet<>();
  }

  /** Takes all stored ownerships. Returns the shards whose ownership has changed or is gone. */
  List<ShardId> endReading(List<Ownership> stored) {
    Set<ShardId> newer = requireNonNull(touched);
    touched = null;
    var changed = new ArrayList<ShardId>();
    var missing = new HashSet<>(ownerships.keySet());
    for (Ownership ownership : stored) {
      missing.remove(ownership.shard());
      if (!newer.contains(ownership.shard())
          && !ownership.equals(ownerships.get(ownership.shard()))) {
        put(ownership);
        changed.add(ownership.shard());
      }
    }
    missing.removeAll(newer);
    missing.forEach(this::forget);
    missing.forEach(watcher);
    changed.addAll(missing);
    return changed;
  }
}
