package io.roster.node.fleet.internal.upgrade;

import static io.roster.node.fleet.internal.upgrade.format.Records.epoch;
import static io.roster.node.fleet.internal.upgrade.format.Records.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.format.DesiredTable;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker.Status;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordConversionTest implements RecordConversion.Target {
  private static final ProcessName ID = new ProcessName("cart/ada");
  private static final ProcessName DECLARED = new ProcessName("till");

  private final DesiredTable table = new DesiredTable();
  private final List<DesiredWorker> tombstones = new ArrayList<>();
  private final FakeOldStore old = new FakeOldStore();
  private final InMemoryDatabase store = new InMemoryDatabase("memory", 4);

  @ParameterizedTest(name = "entry {0} {1}, record {2} {3}: {4}")
  @CsvSource({
    "STARTED, 1, OPEN,   1, stored",
    "STARTED, 1, CLOSED, 1, stored",
    "NEW,     1, OPEN,   1, stored",
    "STOPPED, 1, CLOSED, 2, stored",
    "       , 0, CLOSED, 1, stored",
    "STARTED, 1,       , 0, lost",
    "STARTED, 2, CLOSED, 1, lost",
    "STARTED, 2, ENDED,  1, lost",
    "STARTED, 1, ENDED,  1, absent",
    "STOPPED, 1, OPEN,   1, absent",
    "NEW,     2, CLOSED, 1, absent",
    "NEW,     1,       , 0, absent"
  })
  void an_id_gets_the_state_of_its_latest_generation(
      @Nullable Status listed,
      long listedGeneration,
      WorkerRecord.@Nullable Status recorded,
      long recordedGeneration,
      String expected)
      throws StoreException {
    if (listed != null) {
      list(ID, listedGeneration, listed);
    }
    if (recorded != null) {
      old.put(record(ID, recordedGeneration, recorded, true, List.of()));
    }

    convertAll();

    var states = Map.of("stored", state("stored"), "lost", Row.LOST_STATE);
    assertThat(load(ID).state()).isEqualTo(Optional.ofNullable(states.get(expected)));
  }

  @Test
  void a_declared_worker_that_has_never_run_keeps_its_arguments() throws StoreException {
    list(DECLARED, 1, Status.NEW);

    convertAll();

    assertThat(store.headers())
        .extracting(Ownership::shard)
        .containsExactly(ShardId.declared(DECLARED));
    assertThat(load(DECLARED))
        .extracting(Row::args, Row::state)
        .containsExactly(state("args"), Optional.empty());
  }

  @Test
  void a_worker_that_has_run_without_a_write_is_not_new() throws StoreException {
    list(DECLARED, 1, Status.STARTED);
    old.put(WorkerRecord.blank(DECLARED, 1, epoch(1)));

    convertAll();

    assertThat(load(DECLARED).state()).contains(Row.NO_STATE);
  }

  @Test
  void a_branch_that_continues_the_state_replaces_it_and_the_others_are_kept()
      throws StoreException {
    var later = new WorkerRecord.Branch(epoch(3), 2, state("later"), false);
    var conflict = new WorkerRecord.Branch(epoch(2), 2, state("conflict"), true);
    list(ID, 1, Status.STARTED);
    old.put(record(ID, 1, WorkerRecord.Status.OPEN, false, List.of(conflict, later)));

    convertAll();

    assertThat(load(ID).state()).contains(state("later"));
    assertThat(load(ID).kept()).extracting(Kept::state).containsExactly(state("conflict"));
  }

  @Test
  void another_node_completes_a_conversion_that_has_crashed() throws StoreException {
    for (int i = 0; i < 100; i++) {
      var name = new ProcessName("cart/" + i);
      list(name, 1, Status.STARTED);
      old.put(record(name, 1, WorkerRecord.Status.CLOSED, true, List.of()));
    }
    conversion().step();
    assertThat(store.counts()).containsEntry("cart", 1L);

    convertAll();

    assertThat(store.scan("cart", "", 200))
        .hasSize(100)
        .allSatisfy(it -> assertThat(load(it.name()).state()).contains(state("stored")));
  }

  @Test
  void a_converted_state_leaves_the_old_store_at_once() throws StoreException {
    list(ID, 1, Status.STARTED);
    old.put(record(ID, 1, WorkerRecord.Status.CLOSED, true, List.of()));

    conversion().step();

    assertThat(old.read(Set.of(ID)))
        .extracting(WorkerRecord::state)
        .containsExactly(Optional.empty());
  }

  @Test
  void the_stop_of_a_declared_worker_is_remembered() throws StoreException {
    list(ID, 1, Status.STOPPED);
    list(DECLARED, 1, Status.STOPPED);

    convertAll();

    assertThat(tombstones).extracting(DesiredWorker::name).containsExactly(DECLARED);
  }

  @Override
  public void adopt(List<Imported> workers) {
    var _ = store.insert(workers);
  }

  @Override
  public void markStopped(List<DesiredWorker> stopped) {
    tombstones.addAll(stopped);
  }

  private void list(ProcessName name, long generation, Status status) {
    var entry =
        new DesiredWorker(name, generation, status, new NodeName("a"), "cart", state("args"), 0);
    var _ = table.join(entry, 0);
  }

  private static WorkerRecord record(
      ProcessName name,
      long generation,
      WorkerRecord.Status status,
      boolean isLatest,
      List<WorkerRecord.Branch> branches) {
    return new WorkerRecord(
        name,
        generation,
        epoch(4),
        1,
        status,
        List.of(),
        Optional.of(state("stored")),
        Optional.of(epoch(1)).filter(_ -> isLatest),
        branches);
  }

  private RecordConversion conversion() {
    return new RecordConversion(old, table, entry -> !entry.name().equals(DECLARED), this);
  }

  private void convertAll() throws StoreException {
    RecordConversion conversion = conversion();
    while (conversion.hasNext()) {
      conversion.step();
    }
    conversion.finish();
  }

  private Row load(ProcessName name) {
    ShardId shard = name.equals(DECLARED) ? ShardId.declared(name) : ShardId.of("cart", name, 4);
    var ownership = new Ownership(shard, "cart", 0, 0, Optional.empty());
    return store.load(List.of(new WorkerStore.Load(ownership, name, true))).getFirst();
  }
}
