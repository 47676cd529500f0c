package io.roster.node.fleet.internal.record;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/**
 * The difference between two encoded states: one range of bytes is replaced, the rest stays. A
 * large state of which little changed is sent as a small change.
 *
 * @param offset where the replaced range begins
 * @param removed how many bytes of the old state it covers
 * @param inserted what takes their place
 */
public record StateChange(int offset, int removed, ByteString inserted) {

  private static final int BLOCK = 1_024;

  /** Checks the range. */
  public StateChange {
    if (offset < 0 || removed < 0) {
      throw new IllegalArgumentException(
          "expected a range of zero or more, got: offset %d, removed %d"
              .formatted(offset, removed));
    }
  }

  /** The change that turns {@code before} into {@code after}. */
  public static StateChange between(ByteString before, ByteString after) {
    ByteBuffer old = before.asReadOnlyByteBuffer().slice();
    ByteBuffer next = after.asReadOnlyByteBuffer().slice();
    int mismatch = old.mismatch(next);
    int start = mismatch < 0 ? old.limit() : mismatch;
    int end = equalAtEnd(old.position(start), next.position(start));
    return new StateChange(
        start, old.limit() - start - end, after.substring(start, next.limit() - end));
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

  /** Whether {@code before} is long enough for this change. */
  boolean fits(ByteString before) {
    return (long) offset + removed <= before.size();
  }

  /**
   * The new state.
   *
   * @throws IllegalArgumentException if {@code before} is too short for this change
   */
  public ByteString applyTo(ByteString before) {
    if (!fits(before)) {
      throw new IllegalArgumentException(
          "expected a state of at least %d bytes, got: %d"
              .formatted((long) offset + removed, before.size()));
    }
    byte[] after = new byte[before.size() - removed + inserted.size()];
    before.substring(0, offset).copyTo(after, 0);
    inserted.copyTo(after, offset);
    before.substring(offset + removed).copyTo(after, offset + inserted.size());
    return UnsafeByteOperations.unsafeWrap(after); // nobody else has the array
  }
}
