package io.roster.node.names.internal.table;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.roster.core.identity.Pid;
import io.roster.net.internal.SplitMix;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rows by name. One thread writes, and any thread reads.
 *
 * <p>With a million names, a lookup takes as long as its cache misses, and a collection as long as
 * it copies objects. A {@code ConcurrentHashMap} has four objects for each row. Here a row is a few
 * bytes in the arrays of a {@link RowSegment}, and a lookup reads two places.
 */
final class RowMap implements RowTable, Iterable<ClaimRow> {

  static final int SEGMENT_BITS_MAX = 8;

  private static final int SAME_HASH_MAX = 4;

  private final long seed;
  private final int segmentBits;
  private final AtomicReferenceArray<RowSegment> segments;

  /** Names that fit no segment, and those with colliding hash codes, which it sorts into trees. */
  private final Map<String, ClaimRow> others = new ConcurrentHashMap<>();

  /**
   * {@code seed} decides the places of the names. More segments make the pause for rebuilding one
   * shorter, but lookups miss the cache more often.
   */
  RowMap(long seed, int segmentBits) {
    this.seed = seed;
    this.segmentBits = segmentBits;
    segments = new AtomicReferenceArray<>(1 << segmentBits);
    for (int i = 0; i < segments.length(); i++) {
      segments.set(i, RowSegment.EMPTY);
    }
  }

  @Override
  public @Nullable ClaimRow row(String name) {
    int hash = hash(name);
    RowSegment segment = segments.get(segmentOf(hash));
    int position = segment.find(hash, name);
    return position < 0 ? others.get(name) : segment.row(position, name);
  }

  /** A short cut for the owner of {@link #row}. */
  @Nullable Pid owner(String name) {
    int hash = hash(name);
    RowSegment segment = segments.get(segmentOf(hash));
    int position = segment.find(hash, name);
    if (position >= 0) {
      return segment.owner(position);
    }
    ClaimRow row = others.get(name);
    return row == null ? null : row.owner();
  }

  @Override
  public void set(String name, @Nullable ClaimRow before, @Nullable ClaimRow row) {
    if (row == null) {
      remove(name);
    } else {
      put(row);
    }
  }

  void put(ClaimRow row) {
    String name = row.name();
    int hash = hash(name);
    RowSegment segment = segments.get(segmentOf(hash));
    int position = segment.find(hash, name);
    if (position < 0
        && (!fitsSegment(name)
            || segment.count(hash) >= SAME_HASH_MAX
            || others.containsKey(name))) {
      others.put(name, row);
    } else if (segment.hasRoom()) {
      segment.put(position, hash, row);
    } else {
      RowSegment next = segment.rebuilt();
      next.put(next.find(hash, name), hash, row);
      segments.set(segmentOf(hash), next);
    }
  }

  void remove(String name) {
    int hash = hash(name);
    RowSegment segment = segments.get(segmentOf(hash));
    int position = segment.find(hash, name);
    if (position < 0) {
      others.remove(name);
      return;
    }
    segment.remove(position);
    if (segment.isMostlyEmpty()) {
      segments.set(segmentOf(hash), segment.rebuilt());
    }
  }

  /** A copy of the current rows, for reading only. Only the writer may call it. */
  RowMap frozen() {
    var copy = new RowMap(seed, segmentBits);
    for (int i = 0; i < segments.length(); i++) {
      copy.segments.set(i, segments.get(i).frozen());
    }
    copy.others.putAll(others);
    return copy;
  }

  /** Sorts one segment at a time, and then frees its copy. */
  @Override
  public Iterator<ClaimRow> frozenRows() {
    var copies = new ArrayDeque<Iterator<ClaimRow>>();
    var rest = Multimaps.index(others.values(), it -> segmentOf(hash(it.name())));
    for (int i = 0; i < segments.length(); i++) {
      copies.add(Iterators.concat(segments.get(i).frozen().rows(), rest.get(i).iterator()));
    }
    return Iterators.concat(
        Iterators.transform(Iterables.consumingIterable(copies).iterator(), RowMap::sorted));
  }

  private static Iterator<ClaimRow> sorted(Iterator<ClaimRow> rows) {
    List<ClaimRow> all = Lists.newArrayList(rows);
    all.sort(Comparator.comparing(ClaimRow::name));
    return all.iterator();
  }

  @Override
  public Iterable<ClaimRow> rows() {
    return this;
  }

  /** Has each name that stays exactly once. Its row may have changed since the iteration began. */
  @Override
  public Iterator<ClaimRow> iterator() {
    var packed = IntStream.range(0, segments.length()).mapToObj(i -> segments.get(i).rows());
    return Iterators.concat(Iterators.concat(packed.iterator()), others.values().iterator());
  }

  private int hash(String name) {
    return (int) SplitMix.next(name.hashCode() ^ seed);
  }

  private int segmentOf(int hash) {
    return hash >>> (Integer.SIZE - segmentBits);
  }

  /** Segments compare names in Latin-1, where every other character becomes a question mark. */
  private static boolean fitsSegment(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) > 0xff || name.charAt(i) == '?') {
        return false;
      }
    }
    return true;
  }
}
