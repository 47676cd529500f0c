package io.roster.node.log.internal.voter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.microraft.impl.log.RaftLog;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.wire.LogCodec;
import io.roster.testkit.sim.SimScheduler;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterReplicaTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final ByteString PIECE = ByteString.copyFrom(new byte[257 << 10]);

  /** Its snapshot has 15 MiB, and each entry causes so many changes of just over 256 KiB. */
  private record LargeState(int pieces) implements LogState {
    @Override
    public void founded(boolean isAgain) {}

    @Override
    public void advance(long nanos, Consumer<ByteString> changes) {
      Collections.nCopies(pieces, PIECE).forEach(changes);
    }

    @Override
    public ByteString apply(NodeId proposer, ByteString command, Consumer<ByteString> changes) {
      return ByteString.EMPTY;
    }

    @Override
    public long dueNanos() {
      return Long.MAX_VALUE;
    }

    @Override
    public Iterator<ByteString> frozen() {
      return Collections.nCopies(60, PIECE).iterator();
    }

    @Override
    public void restore(List<ByteString> chunks) {}
  }

  @ParameterizedTest
  @CsvSource({"32, 4", "96, 6", "1024, 8"})
  void changes_cause_a_snapshot_at_half_the_last_one_or_a_sixteenth_of_the_heap(
      long heapMib, int changesMib) {
    assertSnapshotEvery(changesMib, heapMib, new LargeState(4), List.of());
  }

  @ParameterizedTest
  @CsvSource({"96, 6", "1024, 30"})
  void entries_without_changes_may_reach_twice_the_snapshot(long heapMib, int entriesMib) {
    var repeated = new Batch(NODE, 1, Collections.nCopies(4, PIECE));
    assertSnapshotEvery(entriesMib, heapMib, new LargeState(0), List.of(repeated));
  }

  private static void assertSnapshotEvery(
      int entries, long heapMib, LogState state, List<Batch> batches) {
    var simulation = new Simulation(1, false);
    var thread = new SimScheduler(simulation, 0);
    var context =
        new VoterContext(
            NODE,
            "shop",
            List.of(NODE.name()),
            Optional.of(new SimFolder()),
            () -> state,
            thread,
            simulation.fork(),
            100,
            Duration.ZERO,
            () -> false);
    var store = new VoterStore(context, new DiskWatch(thread));
    var seats = new Seats(0, List.of(store.voter().id()), List.of(), List.of());
    var image = new AppliedLog(state, LogSnapshot.NONE).wholeImage();
    store.adopt(new LogSnapshot(new Lineage(List.of(1L)), 0, 1, seats, image), 1);
    var replica = new VoterReplica(context, store, (_, _) -> {}, Runnable::run, heapMib << 20);
    var log = RaftLog.create(100);
    var step = LogCodec.STEPS.encode(new LogStep(0, batches));

    for (int index = 1; index <= 2 * entries; index++) {
      log.appendEntry(new RaftEntry(index, 1, step, Optional.empty()));
      replica.apply(log, index);

      assertThat(store.snapshot().index()).isEqualTo(index - index % entries);
    }
  }
}
