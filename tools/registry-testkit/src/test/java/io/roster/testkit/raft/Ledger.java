package io.roster.testkit.raft;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.LogState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * A state that lists the numbers in its commands. A negative number causes no change.
 *
 * <p>The first number of a snapshot identifies the founding.
 */
final class Ledger implements LogState {
  static final long POISON = 0;

  /** What a diverged state has in place of a number. */
  static final long WRONG = -1000;

  boolean failsNext;

  private final RaftSim cluster;
  private final Runnable onChunk;
  private final List<ByteString> items = new ArrayList<>();

  Ledger(RaftSim cluster, Runnable onChunk) {
    this.onChunk = onChunk;
    this.cluster = cluster;
  }

  static ByteString bytes(long number, int size) {
    return ByteString.copyFrom(ByteBuffer.allocate(size).putLong(number).array());
  }

  static long number(ByteString bytes) {
    return bytes.asReadOnlyByteBuffer().getLong();
  }

  /** Changes one more item, and tells no view. */
  void corrupt() {
    var wrong = bytes(WRONG, Long.BYTES);
    items.set(items.contains(wrong) ? items.indexOf(wrong) - 1 : items.size() - 1, wrong);
  }

  @Override
  public void founded(boolean isAgain) {
    if (!items.isEmpty()) {
      items.removeFirst();
    }
    cluster.foundings.add(isAgain);
    items.addFirst(bytes(-cluster.foundings.size(), Long.BYTES));
  }

  @Override
  public void advance(long nanos, Consumer<ByteString> changes) {
    cluster.logNanos = Math.max(cluster.logNanos, nanos);
  }

  @Override
  public ByteString apply(NodeId proposer, ByteString command, Consumer<ByteString> changes) {
    if (number(command) == POISON) {
      throw new IllegalArgumentException("poison");
    } else if (number(command) > 0) {
      items.add(failsNext ? bytes(WRONG, Long.BYTES) : command);
      failsNext = false;
      changes.accept(items.getLast());
    }
    return bytes(items.size() - 1, cluster.replyBytes);
  }

  @Override
  public long dueNanos() {
    return cluster.dueNanos;
  }

  @Override
  public Iterator<ByteString> frozen() {
    return Iterators.transform(
        List.copyOf(items).iterator(),
        it -> {
          onChunk.run();
          return it;
        });
  }

  @Override
  public void restore(List<ByteString> chunks) {
    items.addAll(chunks);
  }
}
