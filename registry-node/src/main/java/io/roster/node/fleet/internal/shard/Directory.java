package io.roster.node.fleet.internal.shard;

import static java.util.Objects.requireNonNull;

import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The headers as this node last heard of them. An outdated one costs a failed opening, which
 * returns the current one. Confined to its node's thread, except for {@link #find} and {@link
 * #all}.
 */
public final class Directory {

  private static final int TOMBSTONES_MAX = 10_000;

  private final Map<ShardId, Header> headers = new ConcurrentHashMap<>();

  /** What has changed while a reading of all headers is under way, and is therefore newer. */
  private @Nullable Set<ShardId> touched;

  /** The generations of stopped workers, whose headers may still be in the store or in a frame. */
  private final SequencedMap<ShardId, Long> tombstones = new LinkedHashMap<>();

  private long lastTerm;
  private long declarations;

  public Optional<Header> find(ShardId shard) {
    return Optional.ofNullable(headers.get(shard));
  }

  public Collection<Header> all() {
    return Collections.unmodifiableCollection(headers.values());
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

  /** Takes a header that the store has just returned. */
  void put(Header header) {
    if (hasTombstone(header)) {
      return;
    }
    Header before = headers.put(header.shard(), header);
    if (header.shard().isDeclared()
        && (before == null || before.generation() != header.generation())) {
      declarations++;
    }
    lastTerm = Math.max(lastTerm, header.term());
    touch(header.shard());
  }

  /** Takes a header from another node. Returns whether it is newer. */
  boolean merge(Header header) {
    Header known = headers.get(header.shard());
    boolean isNewer =
        known == null
            || header.term() > known.term()
            || (header.term() == known.term() && header.owner().isEmpty());
    if (isNewer) {
      put(header);
    }
    return isNewer;
  }

  /** Ignores this generation of a declared worker from now on. Returns whether it was known. */
  boolean markStopped(Header header) {
    tombstones.putLast(header.shard(), header.generation());
    if (tombstones.size() > TOMBSTONES_MAX) {
      tombstones.pollFirstEntry();
    }
    boolean isKnown = find(header.shard()).filter(this::hasTombstone).isPresent();
    if (isKnown) {
      remove(header.shard());
    }
    return isKnown;
  }

  /** The store may have lost the stops. */
  void clearTombstones() {
    tombstones.clear();
  }

  boolean hasTombstone(Header header) {
    return header.shard().isDeclared()
        && Objects.equals(tombstones.get(header.shard()), header.generation());
  }

  void remove(ShardId shard) {
    declarations += headers.remove(shard) != null && shard.isDeclared() ? 1 : 0;
    touch(shard);
  }

  private void touch(ShardId shard) {
    if (touched != null) {
      touched.add(shard);
    }
  }

  boolean isReading() {
    return touched != null;
  }

  void beginReading() {
    touched = new HashSet<>();
  }

  /** Takes all stored headers. Returns the shards whose header has changed or is gone. */
  List<ShardId> endReading(List<Header> stored) {
    Set<ShardId> newer = requireNonNull(touched);
    touched = null;
    var changed = new ArrayList<ShardId>();
    var missing = new HashSet<>(headers.keySet());
    for (Header header : stored) {
      missing.remove(header.shard());
      if (!newer.contains(header.shard()) && !header.equals(headers.get(header.shard()))) {
        put(header);
        changed.add(header.shard());
      }
    }
    missing.removeAll(newer);
    missing.forEach(headers::remove);
    changed.addAll(missing);
    return changed;
  }
}
