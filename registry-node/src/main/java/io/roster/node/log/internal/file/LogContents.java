package io.roster.node.log.internal.file;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * All that a voter stores.
 *
 * @param voter the voter's own record, such as its storage id, term and vote
 * @param entries consecutive, from the index after the snapshot's
 */
public record LogContents(ByteString voter, Snapshot snapshot, List<Entry> entries) {
  public LogContents {
    entries = List.copyOf(entries);
    long last = snapshot.index();
    for (Entry entry : entries) {
      entry.checkFollows(last++);
    }
  }

  public record Entry(long index, long term, ByteString bytes) {
    void checkFollows(long last) {
      checkArgument(index == last + 1, "expected entry %s, got: %s", last + 1, index);
    }
  }

  /** The state after the entry with this index and term. */
  public record Snapshot(long index, long term, List<ByteString> chunks) {
    public static final Snapshot NONE = new Snapshot(0, 0, List.of());

    public Snapshot {
      checkArgument(index >= 0, "expected a snapshot index of at least 0, got: %s", index);
      chunks = List.copyOf(chunks);
    }
  }

  public static LogContents empty(ByteString voter) {
    return new LogContents(voter, Snapshot.NONE, List.of());
  }

  public long lastIndex() {
    return snapshot.index() + entries.size();
  }

  /** Keeps later entries only if they continue the snapshot's history, as Raft requires. */
  LogContents after(Snapshot newer) {
    boolean continues =
        entries.stream().anyMatch(it -> it.index() == newer.index() && it.term() == newer.term());
    var later = entries.stream().filter(it -> continues && it.index() > newer.index());
    return new LogContents(voter, newer, later.toList());
  }
}
