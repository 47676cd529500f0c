package io.roster.node.fleet.internal.store;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The difference between two encoded states.
 *
 * @param ranges the ranges of the old state that are replaced, in ascending order
 */
public record StateChange(List<Range> ranges) {

  /** Each level can double the number of ranges, and reads both states a few times. */
  private static final int SPLIT_DEPTH = 6;

  /** A shorter range is sent whole. */
  private static final int SPLIT_MIN = 256;

  /** So many equal bytes are taken for a part that has not changed. */
  private static final int ANCHOR = 32;

  /** Where to look for such a part, in quarters of the changed range. */
  private static final int[] QUARTERS = {2, 1, 3};

  private static final int BLOCK = 1_024;

  /** What it costs to keep and to apply a change, besides its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  public static final StateChange NONE =
      new StateChange(List.of(new Range(0, 0, ByteString.EMPTY)));

  public record Range(int offset, int removed, ByteString inserted) {
    public Range {
      checkArgument(offset >= 0 && removed >= 0, "expected a range, got: %s+%s", offset, removed);
    }

    long end() {
      return (long) offset + removed;
    }
  }

  public StateChange {
    ranges = List.copyOf(ranges);
    checkArgument(!ranges.isEmpty(), "expected a range, got: none");
    for (int i = 1; i < ranges.size(); i++) {
      long end = ranges.get(i - 1).end();
      int offset = ranges.get(i).offset;
      checkArgument(offset >= end, "expected a range from %s on, got: %s", end, offset);
    }
  }

  /** Finds few and short ranges, though not always the shortest. */
  public static StateChange between(ByteString before, ByteString after) {
    var ranges = new ArrayList<Range>(1);
    split(before, trim(before, after, 0), SPLIT_DEPTH, ranges);
    return new StateChange(ranges);
  }

  /** Adds the range, or what has changed on each side of an unchanged part within it. */
  private static void split(ByteString before, Range range, int depth, List<Range> out) {
    ByteString next = range.inserted;
    if (depth > 0 && Math.min(range.removed, next.size()) >= SPLIT_MIN) {
      ByteString old = before.substring(range.offset, range.offset + range.removed);
      for (int quarter : QUARTERS) {
        int at = next.size() / 4 * quarter;
        int found = find(old, next.substring(at, at + ANCHOR), old.size() / 4 * quarter);
        if (found >= 0) {
          Range left = trim(old.substring(0, found), next.substring(0, at), range.offset);
          Range right = trim(old.substring(found), next.substring(at), range.offset + found);
          split(before, left, depth - 1, out);
          split(before, right, depth - 1, out);
          return;
        }
      }
    }
    out.add(range);
  }

  /**
   * The occurrence that is nearest to {@code expected}, because states repeat themselves; or -1.
   */
  private static int find(ByteString bytes, ByteString anchor, int expected) {
    ByteBuffer all = buffer(bytes);
    ByteBuffer wanted = buffer(anchor);
    long first = wanted.getLong(0);
    int last = all.limit() - ANCHOR;
    for (int distance = 0; distance <= Math.max(expected, last - expected); distance++) {
      for (int side = -1; side <= 1; side += 2) {
        int at = expected + side * distance;
        if (at >= 0
            && at <= last
            && all.getLong(at) == first
            && all.slice(at, ANCHOR).equals(wanted)) {
          return at;
        }
      }
    }
    return -1;
  }

  /** Leaves out the equal bytes at both ends. {@code before} begins at {@code offset}. */
  private static Range trim(ByteString before, ByteString after, int offset) {
    ByteBuffer old = buffer(before);
    ByteBuffer next = buffer(after);
    int mismatch = old.mismatch(next);
    int start = mismatch < 0 ? old.limit() : mismatch;
    int end = equalAtEnd(old.position(start), next.position(start));
    return new Range(
        offset + start, old.limit() - start - end, after.substring(start, next.limit() - end));
  }

  private static ByteBuffer buffer(ByteString bytes) {
    return bytes.asReadOnlyByteBuffer().slice();
  }

  /* Compares blocks first, which is many times faster than single bytes. */
  private static int equalAtEnd(ByteBuffer one, ByteBuffer other) {
    int shorter = Math.min(one.remaining(), other.remaining());
    int equal = 0;
    while (equal + BLOCK <= shorter
        && one.slice(one.limit() - equal - BLOCK, BLOCK)
            .equals(other.slice(other.limit() - equal - BLOCK, BLOCK))) {
      equal += BLOCK;
    }
    while (equal < shorter
        && one.get(one.limit() - 1 - equal) == other.get(other.limit() - 1 - equal)) {
      equal++;
    }
    return equal;
  }

  public long insertedBytes() {
    long bytes = 0;
    for (Range range : ranges) {
      bytes += range.inserted.size();
    }
    return bytes;
  }

  /** How much more the old state and this change take than the new state alone. */
  public long wastedBytes() {
    return OVERHEAD_BYTES + ranges.stream().mapToLong(Range::removed).sum();
  }

  /** Like {@link #applyTo}, but the result shares the bytes of {@code before}, and retains them. */
  public ByteString spliceInto(ByteString before) {
    checkArgument(fits(before), "expected a longer state, got: %s bytes", before.size());
    ByteString after = ByteString.EMPTY;
    int copied = 0;
    for (Range range : ranges) {
      // The inserted bytes may be a view of a whole state.
      ByteString own = UnsafeByteOperations.unsafeWrap(range.inserted.toByteArray());
      after = after.concat(before.substring(copied, range.offset).concat(own));
      copied = range.offset + range.removed;
    }
    return after.concat(before.substring(copied));
  }

  /** The stored form. For each range: its offset and its two lengths as varints, and its bytes. */
  public ByteString encode() {
    return ByteString.copyFrom(
        ranges.stream()
            .map(
                it ->
                    PatchBuilder.varints(it.offset, it.removed, it.inserted.size())
                        .concat(it.inserted))
            .toList());
  }

  /** Throws {@link IllegalArgumentException} if the bytes are damaged. */
  public static StateChange decode(ByteString bytes) {
    var ranges = new ArrayList<Range>();
    try {
      for (CodedInputStream in = bytes.newCodedInput(); !in.isAtEnd(); ) {
        ranges.add(new Range(in.readUInt32(), in.readUInt32(), in.readBytes()));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("a patch is damaged: " + e.getMessage(), e);
    }
    return new StateChange(ranges);
  }

  public boolean fits(ByteString before) {
    return ranges.getLast().end() <= before.size();
  }

  public ByteString applyTo(ByteString before) {
    checkArgument(fits(before), "expected a longer state, got: %s bytes", before.size());
    int size = before.size();
    for (Range range : ranges) {
      size += range.inserted.size() - range.removed;
    }
    var after = ByteBuffer.allocate(size);
    int copied = 0;
    for (Range range : ranges) {
      before.substring(copied, range.offset).copyTo(after);
      range.inserted.copyTo(after);
      copied = range.offset + range.removed;
    }
    before.substring(copied).copyTo(after);
    return UnsafeByteOperations.unsafeWrap(after.array()); // the array is not shared
  }
}
