package io.roster.node.names.internal.table;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.net.internal.SplitMix;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link ClaimTable} by name. One thread writes, and any thread reads.
 *
 * <p>With a million names, a lookup takes as long as its cache misses, and a collection as long as
 * it copies objects. A {@code ConcurrentHashMap} has four objects for each row. Here a row is a few
 * bytes in the arrays of a {@link RowSegment}, and a lookup reads two places.
 */
final class RowMap implements Iterable<ClaimRow> {

  /** With many segments, rebuilding one is a short pause. */
  private static final int SEGMENT_BITS = 6;

  private static final int SEGMENTS = 1 << SEGMENT_BITS;
  private static final int SAME_HASH_MAX = 4;

  private final long seed;
  private final AtomicReferenceArray<RowSegment> segments = new AtomicReferenceArray<>(SEGMENTS);

  /** Names that fit no segment, and those with colliding hash codes, which it sorts into trees. */
  private final Map<String, ClaimRow> others = new ConcurrentHashMap<>();

  /** {@code seed} decides the places of the names. */
  RowMap(long seed) {
    this.seed = seed;
    for (int i = 0; i < SEGMENTS; i++) {
      segments.set(i, RowSegment.EMPTY);
    }
  }

  @Nullable ClaimRow get(String name) {
    int hash = hash(name);
    RowSegment segment = segments.get(segmentOf(hash));
    int position = segment.find(hash, name);
    return position < 0 ? others.get(name) : segment.row(position, name);
  }

  /** A short cut for the owner of {@link #get}. */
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
    } else if (segment.hasRoomFor(name)) {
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
    var copy = new RowMap(seed);
    for (int i = 0; i < SEGMENTS; i++) {
      copy.segments.set(i, segments.get(i).frozen());
    }
    copy.others.putAll(others);
    return copy;
  }

  /** Has each name that stays exactly once. Its row may have changed since the iteration began. */
  @Override
  public Iterator<ClaimRow> iterator() {
    return Iterators.concat(new InSegments(), others.values().iterator());
  }

  private final class InSegments extends AbstractIterator<ClaimRow> {
    private RowSegment segment = RowSegment.EMPTY;
    private int nextSegment;
    private int position;

    @Override
    protected @Nullable ClaimRow computeNext() {
      while (position < segment.slotCount() || nextSegment < SEGMENTS) {
        if (position == segment.slotCount()) {
          segment = segments.get(nextSegment++);
          position = 0;
        }
        ClaimRow row = segment.row(position++, null);
        if (row != null) {
          return row;
        }
      }
      return endOfData();
    }
  }

  private int hash(String name) {
    return (int) SplitMix.next(name.hashCode() ^ seed);
  }

  private static int segmentOf(int hash) {
    return hash >>> (Integer.SIZE - SEGMENT_BITS);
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
