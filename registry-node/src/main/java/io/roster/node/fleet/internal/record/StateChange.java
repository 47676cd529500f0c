package io.roster.node.fleet.internal.record;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/** The difference between two encoded states: one range of bytes is replaced. */
public record StateChange(int offset, int removed, ByteString inserted) {

  private static final int BLOCK = 1_024;

  public StateChange {
    checkArgument(offset >= 0 && removed >= 0, "expected a range, got: %s+%s", offset, removed);
  }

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

  boolean fits(ByteString before) {
    return (long) offset + removed <= before.size();
  }

  public ByteString applyTo(ByteString before) {
    checkArgument(fits(before), "expected a longer state, got: %s bytes", before.size());
    byte[] after = new byte[before.size() - removed + inserted.size()];
    before.substring(0, offset).copyTo(after, 0);
    inserted.copyTo(after, offset);
    before.substring(offset + removed).copyTo(after, offset + inserted.size());
    return UnsafeByteOperations.unsafeWrap(after); // the array is not shared
  }
}
