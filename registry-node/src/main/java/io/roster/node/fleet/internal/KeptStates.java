package io.roster.node.fleet.internal;

import com.google.common.hash.Hashing;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.RecordStore;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The states that both sides of a split network have written and that the worker's type could not
 * merge: one continues, the other is kept here until an operator discards it. Thread-safe; every
 * method asks the record store and blocks for some seconds at most.
 */
public final class KeptStates {

  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  private final RecordStore records;
  private final MessageCodec messages;
  private final Supplier<List<WorkerView>> workers;
  private final List<WorkerType<?, ?, ?>> types;

  /**
   * The kept states in {@code records}.
   *
   * @param workers all workers, which say of which type each is
   * @param types the types of this node
   */
  public KeptStates(
      RecordStore records,
      MessageCodec messages,
      Supplier<List<WorkerView>> workers,
      List<WorkerType<?, ?, ?>> types) {
    this.records = records;
    this.messages = messages;
    this.workers = workers;
    this.types = types;
  }

  /**
   * A state that is kept.
   *
   * @param worker its worker
   * @param id identifies the state among those of its worker
   * @param node where the process ran that wrote it
   * @param since when that process began to run the worker
   * @param bytes its size
   */
  public record KeptState(ProcessName worker, String id, NodeName node, Instant since, int bytes) {

    private static KeptState of(ProcessName worker, Branch branch) {
      return new KeptState(
          worker,
          idOf(branch.epoch()),
          branch.epoch().node().name(),
          Instant.ofEpochMilli(HybridClock.millis(branch.epoch().number())),
          branch.state().size());
    }
  }

  /** All kept states, as far as this part of the cluster has them. */
  public List<KeptState> list() {
    return records.findKept().stream()
        .flatMap(record -> kept(record).map(branch -> KeptState.of(record.name(), branch)))
        .toList();
  }

  /**
   * The state in its stored form; empty if there is none.
   *
   * @throws Exception if this node does not have the worker's type, or cannot read the state
   */
  public Optional<Object> read(ProcessName worker, String id) throws Exception {
    Optional<Branch> branch = find(worker, id);
    if (branch.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(messages.decodeValue(typeOf(worker).form().type(), branch.get().state()));
  }

  private WorkerType<?, ?, ?> typeOf(ProcessName worker) {
    Optional<String> alias =
        workers.get().stream()
            .filter(view -> view.name().equals(worker))
            .map(WorkerView::workerType)
            .findFirst();
    return types.stream()
        .filter(type -> alias.equals(Optional.of(type.alias())))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "expected a node with the type of worker %s (%s), got: %s"
                        .formatted(worker, alias.orElse("unknown"), types)));
  }

  /**
   * Deletes a state.
   *
   * @return whether there was one
   * @throws Exception if the store does not confirm it
   */
  public boolean discard(ProcessName worker, String id) throws Exception {
    Optional<Branch> branch = find(worker, id);
    if (branch.isEmpty()) {
      return false;
    }
    var answer = new CompletableFuture<RecordAnswer>();
    records.submit(new RecordOperation.Discard(worker, branch.get().epoch()), answer::complete);
    RecordAnswer outcome = answer.get(ANSWER_MAX.toNanos(), TimeUnit.NANOSECONDS);
    if (outcome instanceof RecordAnswer.Stored) {
      return true;
    }
    throw new IllegalStateException("expected the record store to confirm it, got: " + outcome);
  }

  private Optional<Branch> find(ProcessName worker, String id) {
    return records.findKept().stream()
        .filter(record -> record.name().equals(worker))
        .flatMap(KeptStates::kept)
        .filter(branch -> idOf(branch.epoch()).equals(id))
        .findFirst();
  }

  private static Stream<Branch> kept(WorkerRecord record) {
    return record.branches().stream().filter(Branch::isKept);
  }

  /** Short enough to be typed. */
  private static String idOf(Epoch epoch) {
    return Hashing.murmur3_32_fixed()
        .hashString(epoch.toString(), StandardCharsets.UTF_8)
        .toString();
  }
}
