package io.roster.net.codec.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.net.codec.internal.Slots.Slot;
import io.roster.net.internal.codec.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a state, or of one large immutable field in it. Successive snapshots share the parts
 * that have not changed. Thread-safe.
 */
public final class StatePart implements Snapshot {

  /** A part whose bytes belong at {@code offset} of the enclosing part's own bytes. */
  public record Child(int offset, StatePart part) {}

  /**
   * What was encoded.
   *
   * @param slot null for a whole state
   * @param depth the levels above it
   */
  public record Origin(@Nullable Slot slot, Object value, int depth) {}

  /** Null unless the value is deeply immutable. */
  public final @Nullable Origin origin;

  public final List<Child> children;
  private final int size;

  /** Without children, a view of the latest whole that has them, so that they are stored once. */
  private volatile ByteString own;

  private volatile @Nullable ByteString joined;

  StatePart(@Nullable Origin origin, byte[] own, List<Child> children) {
    this.origin = origin;
    this.own = UnsafeByteOperations.unsafeWrap(own);
    this.children = children;
    int total = own.length;
    for (int i = 0; i < children.size(); i++) {
      total += children.get(i).part().size;
    }
    size = total;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public ByteString bytes() {
    ByteString bytes = children.isEmpty() ? own : joined;
    if (bytes == null) {
      var all = new byte[size];
      copyTo(all, 0);
      bytes = UnsafeByteOperations.unsafeWrap(all);
      joined = bytes;
    }
    return bytes;
  }

  private void copyTo(byte[] target, int start) {
    int from = 0;
    int to = start;
    for (Child child : children) {
      own.substring(from, child.offset()).copyTo(target, to);
      to += child.offset() - from;
      child.part().copyTo(target, to);
      to += child.part().size;
      from = child.offset();
    }
    own.substring(from).copyTo(target, to);
    if (children.isEmpty()) {
      own = UnsafeByteOperations.unsafeWrap(target, start, size);
    }
  }
}
