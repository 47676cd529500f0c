package io.roster.node.log.internal.voter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.log.wire.LogCodec;
import io.roster.testkit.raft.HookedFolder;
import io.roster.testkit.sim.SimScheduler;
import io.roster.testkit.sim.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class VoterStoreTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final VoterId ID = new VoterId(NODE.name(), 7);
  private static final VoterId OTHER = new VoterId(new NodeName("b"), 8);
  private static final Seats SEATS = new Seats(1, List.of(ID), List.of(OTHER), List.of());
  private static final Lineage LINEAGE = new Lineage(List.of(4L, 5L));
  private static final List<ByteString> ITEMS = List.of(ByteString.copyFromUtf8("item"));

  private final SimFolder folder = new SimFolder();

  /** Never regenerate the file: voters have stored this format. It also has replaced records. */
  @Test
  void version_1_keeps_opening() throws IOException {
    var voter =
        new VoterRecord(
            ID, List.of(4L), Optional.of(new Pledge(6, OTHER, ID)), 3, Optional.of(OTHER));
    var image = new LogImage(11, 12, List.of(new Receipt(NODE, 13, 10, ITEMS)));
    var step = new LogStep(14, List.of(new Batch(NODE, 15, ITEMS)));
    var change =
        new RaftEntry(11, 3, ByteString.EMPTY, Optional.of(SEATS.with(OTHER, true).at(11)));

    try (var stored = VoterStoreTest.class.getResourceAsStream("version-1.bin");
        var file = folder.open("log")) {
      byte[] bytes = stored.readAllBytes();
      file.write(0, bytes, bytes.length);
    }

    var store = open();

    assertThat(store.voter()).isEqualTo(voter);
    assertThat(store.snapshot().withImage(ByteString.EMPTY)).isEqualTo(snapshot(9, 2));
    var chunks = ByteRecords.split(store.snapshot().image());
    assertThat(LogCodec.IMAGES.decodeLogged(chunks.removeFirst())).isEqualTo(image);
    assertThat(chunks).isEqualTo(ITEMS);
    assertThat(LogCodec.STEPS.decodeLogged(store.entries().getFirst().step())).isEqualTo(step);
    assertThat(store.entries()).hasSize(2).endsWith(change);
  }

  @Test
  void a_log_is_used_from_its_first_batch_and_after_a_snapshot_of_it() {
    var store = open();
    store.adopt(snapshot(1, 1).withImage(imageWith()), 1);
    store.append(entryWith(1));
    assertThat(store.isUsed()).isFalse();

    store.append(entryWith(2, new Batch(NODE, 1, ITEMS)));
    assertThat(store.isUsed()).isTrue();
    store.save(snapshot(2, 2).withImage(imageWith(new Receipt(NODE, 1, 0, ITEMS))));
    assertThat(reopen(store).isUsed()).isTrue();
  }

  @Test
  void a_long_rewrite_that_makes_progress_is_no_blocked_disk() {
    var watch = new DiskWatch(() -> folder.usedBytes() * 1000); // a megabyte takes a second
    var blocked = new ArrayList<Boolean>();
    var store =
        open(new HookedFolder(folder, () -> blocked.add(watch.isBlocked()), () -> {}), watch);

    store.adopt(snapshot(1, 1).withImage(ByteString.copyFrom(new byte[2 << 20])), 1);

    assertThat(blocked).containsOnly(false);
  }

  private static RaftEntry entryWith(int term, Batch... batches) {
    return new RaftEntry(
        2, term, LogCodec.STEPS.encode(new LogStep(1, List.of(batches))), Optional.empty());
  }

  private static ByteString imageWith(Receipt... receipts) {
    return ByteRecords.withLength(LogCodec.IMAGES.encode(new LogImage(1, 0, List.of(receipts))));
  }

  @Test
  void a_snapshot_keeps_only_the_entries_that_continue_it() {
    var store = open();
    store.adopt(snapshot(1, 1), 1);
    for (int index = 2; index <= 4; index++) {
      store.append(entry(index, 1, 5));
    }

    store.save(snapshot(2, 1));
    store = reopen(store);
    assertThat(store.entries()).containsExactly(entry(3, 1, 5), entry(4, 1, 5));

    var conflicting = snapshot(3, 2).withImage(ByteString.copyFromUtf8("abc".repeat(200_000)));
    store.adopt(conflicting, 4);
    store = reopen(store);
    assertThat(store.entries()).isEmpty();
    assertThat(store.snapshot()).isEqualTo(conflicting);
    assertThat(store.voter().term()).isEqualTo(4);
  }

  @Test
  void a_gap_is_refused_before_it_is_stored() {
    var store = open();

    assertThatThrownBy(() -> store.append(entry(2, 1, 1))).hasMessage("entry 2 is out of order");
    store.sync();
    assertThat(reopen(store).entries()).isEmpty();
  }

  @Test
  void elections_without_snapshots_do_not_fill_the_disk() {
    var store = open();
    for (int term = 1; term <= 20; term++) {
      store.append(entry(1, term, 400_000));
      store.save(store.voter().withTerm(term, Optional.empty()));
      store = reopen(store);

      assertThat(store.entries()).containsExactly(entry(1, term, 400_000));
      assertThat(folder.usedBytes()).isLessThan(VoterStore.OBSOLETE_BYTES_MAX + 500_000);
    }
  }

  private static LogSnapshot snapshot(long index, int term) {
    return new LogSnapshot(LINEAGE, index, term, SEATS, SpilledBytes.EMPTY);
  }

  private static RaftEntry entry(long index, int term, int bytes) {
    return new RaftEntry(index, term, ByteString.copyFrom(new byte[bytes]), Optional.empty());
  }

  private VoterStore reopen(VoterStore store) {
    store.close();
    return open();
  }

  private VoterStore open() {
    return open(folder, new DiskWatch(() -> 0));
  }

  private static VoterStore open(LogFolder folder, DiskWatch watch) {
    var simulation = new Simulation(1, false);
    var thread = new SimScheduler(simulation, 0);
    Supplier<LogState> states =
        () -> {
          throw new AssertionError("a store needs no state");
        };
    return new VoterStore(
        new VoterContext(
            NODE,
            "shop",
            List.of(NODE.name()),
            Optional.of(folder),
            states,
            thread,
            simulation.fork(),
            30,
            Duration.ZERO,
            () -> false),
        watch);
  }
}
