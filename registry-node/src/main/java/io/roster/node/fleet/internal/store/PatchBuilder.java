package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.roster.node.fleet.internal.store.StateChange.Range;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Builds a {@link StateChange} by going through the old bytes from the start. */
public final class PatchBuilder {

  private final List<Range> ranges = new ArrayList<>();
  private int offset;

  public void keep(int bytes) {
    offset += bytes;
  }

  public void replace(int removed, ByteString inserted) {
    if (!ranges.isEmpty() && ranges.getLast().end() == offset) {
      Range last = ranges.removeLast();
      ranges.add(
          new Range(last.offset(), last.removed() + removed, last.inserted().concat(inserted)));
    } else {
      ranges.add(new Range(offset, removed, inserted));
    }
    offset += removed;
  }

  /** Compares the next bytes with what replaces them. */
  public void change(ByteString before, ByteString after) {
    int start = offset;
    if (!before.equals(after)) {
      for (Range range : StateChange.between(before, after).ranges()) {
        offset = start + range.offset();
        replace(range.removed(), range.inserted());
      }
    }
    offset = start + before.size();
  }

  public StateChange build() {
    return ranges.isEmpty() ? StateChange.NONE : new StateChange(ranges);
  }

  /** The numbers as protobuf writes them. */
  public static ByteString varints(long... numbers) {
    var bytes = new byte[10 * numbers.length];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (long number : numbers) {
        out.writeUInt64NoTag(number);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("invariant: a varint has at most ten bytes", e);
    }
    return ByteString.copyFrom(bytes, 0, out.getTotalBytesWritten());
  }
}
