package io.roster.junit.internal;

import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.memory.PartitionCopy;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/**
 * All partitions in one JVM, with one copy each, for test clusters and the simulator. The nodes of
 * one side of a split share one. Thread-safe.
 */
public final class LocalPartitions {

  private final AtomicLong writers;
  private final PartitionCopy[] copies = new PartitionCopy[MemoryPartitions.COUNT];

  public LocalPartitions() {
    this(new AtomicLong());
  }

  private LocalPartitions(AtomicLong writers) {
    this.writers = writers;
    lose(_ -> true);
  }

  public synchronized MemoryOutcome run(MemoryPartitions.Request request, long nowMicros) {
    PartitionCopy copy = copies[request.partition()];
    return copy.execute(List.of(request.command()), nowMicros).outcomes().getFirst();
  }

  /** Equal partitions for the other side of a split. */
  public synchronized LocalPartitions split() {
    var other = new LocalPartitions(writers);
    for (int i = 0; i < copies.length; i++) {
      other.copies[i].apply(copies[i].snapshot());
    }
    return other;
  }

  /** Takes in the partitions of a side that nobody uses any more. */
  public synchronized void join(LocalPartitions other, NodeName node, long nowMicros) {
    for (int i = 0; i < copies.length; i++) {
      var _ = run(new MemoryPartitions.Request(i, other.copies[i].toJoin(node)), nowMicros);
    }
  }

  /** Like the failure of all nodes with a copy of these partitions. */
  public synchronized void lose(IntPredicate partitions) {
    for (int i = 0; i < copies.length; i++) {
      if (partitions.test(i)) {
        copies[i] = new PartitionCopy(writers::incrementAndGet);
      }
    }
  }

  public synchronized long bytes() {
    return Arrays.stream(copies).mapToLong(PartitionCopy::bytes).sum();
  }
}
