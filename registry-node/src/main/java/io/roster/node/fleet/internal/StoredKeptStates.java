package io.roster.node.fleet.internal;

import com.google.common.hash.Hashing;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.worker.WorkerType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads and discards the kept branches of the records in the store. */
public final class StoredKeptStates implements KeptStates {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RecordStore records;
  private final MessageCodec messages;
  private final Supplier<List<WorkerView>> workers;
  private final List<WorkerType<?, ?, ?>> types;

  public StoredKeptStates(
      RecordStore records,
      MessageCodec messages,
      Supplier<List<WorkerView>> workers,
      List<WorkerType<?, ?, ?>> types) {
    this.records = records;
    this.messages = messages;
    this.workers = workers;
    this.types = types;
  }

  private static KeptState describe(ProcessName worker, Branch branch) {
    return new KeptState(
        worker,
        idOf(branch.epoch()),
        branch.epoch().node().name(),
        Instant.ofEpochMilli(HybridClock.millis(branch.epoch().number())),
        branch.state().size());
  }

  @Override
  public List<KeptState> list() {
    return records.findKept().stream()
        .flatMap(record -> kept(record).map(branch -> describe(record.name(), branch)))
        .toList();
  }

  @Override
  public Optional<Object> read(ProcessName worker, String id) throws Exception {
    Optional<Branch> branch = find(worker, id);
    if (branch.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(messages.decodeStoredForm(typeOf(worker), branch.get().state()));
  }

  private WorkerType<?, ?, ?> typeOf(ProcessName worker) {
    var views = workers.get().stream().filter(view -> view.name().equals(worker));
    Optional<String> alias = views.map(WorkerView::workerType).findFirst();
    for (var type : types) {
      if (alias.equals(Optional.of(type.alias()))) {
        return type;
      }
    }
    throw new IllegalStateException(
        "expected a node with the type of worker %s (%s), got: %s"
            .formatted(worker, alias.orElse("unknown"), types));
  }

  @Override
  public boolean discard(ProcessName worker, String id) throws Exception {
    Optional<Branch> branch = find(worker, id);
    if (branch.isEmpty()) {
      return false;
    }
    var answer = new CompletableFuture<RecordAnswer>();
    records.submit(new RecordOperation.Discard(worker, branch.get().epoch()), answer::complete);
    RecordAnswer outcome = answer.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    if (outcome instanceof RecordAnswer.Stored) {
      return true;
    }
    throw new IllegalStateException("expected the record store to confirm it, got: " + outcome);
  }

  private Optional<Branch> find(ProcessName worker, String id) {
    return records.findKept().stream()
        .filter(record -> record.name().equals(worker))
        .flatMap(StoredKeptStates::kept)
        .filter(branch -> idOf(branch.epoch()).equals(id))
        .findFirst();
  }

  private static Stream<Branch> kept(WorkerRecord record) {
    return record.branches().stream().filter(Branch::isKept);
  }

  /** Short enough to type. */
  private static String idOf(Epoch epoch) {
    return Hashing.murmur3_32_fixed()
        .hashString(epoch.toString(), StandardCharsets.UTF_8)
        .toString();
  }
}
