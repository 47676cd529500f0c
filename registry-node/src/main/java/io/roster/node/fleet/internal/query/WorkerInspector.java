package io.roster.node.fleet.internal.query;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.Waits;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.Packed;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.delivery.MailTransport;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * What an operator needs of stored workers and their dead letters. Only {@link #decide} and {@link
 * #refresh} start a worker. Thread-safe. A method that reads the store throws {@link
 * IllegalStateException} if that does not answer.
 */
public final class WorkerInspector {

  private static final long COUNT_AGE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final Duration COUNT_WAIT = Duration.ofSeconds(1);

  /** Longer than the mail transport waits. */
  private static final Duration DECISION_WAIT = Duration.ofSeconds(15);

  private final StoreReader reader;
  private final StoreLanes lanes;
  private final NodeName self;
  private final Directory directory;
  private final Placement placement;
  private final WorkerTypes types;
  private final MailTransport mailTransport;

  private volatile Optional<DeadLetterCount> count = Optional.empty();

  // Guarded by this: the latest query of the count, and its start.
  private CompletableFuture<Boolean> counting = CompletableFuture.completedFuture(true);
  private long countingNanos = System.nanoTime() - COUNT_AGE_NANOS;

  public WorkerInspector(
      StoreReader reader,
      StoreLanes lanes,
      NodeName self,
      Directory directory,
      Placement placement,
      WorkerTypes types,
      MailTransport mailTransport) {
    this.reader = reader;
    this.lanes = lanes;
    this.self = self;
    this.directory = directory;
    this.placement = placement;
    this.types = types;
    this.mailTransport = mailTransport;
  }

  /** Reads the store. This node does not need the worker's type. */
  public Optional<StoredWorker> find(ProcessName name) {
    return reader.find(store -> load(store, name), Optional.empty());
  }

  private Optional<StoredWorker> load(WorkerStore store, ProcessName name) throws StoreException {
    Ownership ownership = headerOf(name).orElse(null);
    if (ownership == null) {
      return Optional.empty();
    }
    Row row = store.load(List.of(new WorkerStore.Load(ownership, name, false))).getFirst();
    return StoredWorker.of(name, ownership, row);
  }

  /** Whether this node has registered the type, or any node has run it. */
  boolean isType(String alias) {
    return types.get(alias) != null
        || directory.all().stream().anyMatch(it -> it.type().equals(alias));
  }

  Optional<Ownership> headerOf(ProcessName name) {
    return directory.find(ShardId.declared(name)).or(() -> headerOfId(name));
  }

  private Optional<Ownership> headerOfId(ProcessName name) {
    int slash = name.value().indexOf('/');
    return slash < 1
        ? Optional.empty()
        : Optional.of(
            Ownership.unopened(placement.shardOf(name.value().substring(0, slash), name)));
  }

  /**
   * The state in its stored form; empty if the worker has none.
   *
   * @throws IllegalStateException if this node lacks the type
   */
  public Optional<Object> stateOf(StoredWorker worker) throws CodecException {
    StateSnapshot state = StateSnapshot.of(worker.row()).orElse(null);
    if (state == null) {
      return Optional.empty();
    }
    WorkerType<?, ?, ?> type = types.get(worker.ownership().type());
    if (type == null) {
      throw new IllegalStateException(
          "node %s does not have the type %s".formatted(self, worker.ownership().type()));
    }
    return Optional.of(types.codec().decodeStoredForm(type, state));
  }

  /** Throws what a start on this node would, if this node has the worker's type. */
  public void requireLoadable(StoredWorker worker) throws CodecException {
    StateSnapshot state = StateSnapshot.of(worker.row()).orElse(null);
    WorkerType<?, ?, ?> type = types.get(worker.ownership().type());
    if (state != null && type != null && type.isMovable()) {
      requireLoadable(type, state);
    }
  }

  private <S> void requireLoadable(WorkerType<S, ?, ?> type, StateSnapshot state)
      throws CodecException {
    var _ = types.codec().basisOf(type, state, types.codec().decodeState(type, state));
  }

  public Object unpack(Packed message) throws CodecException {
    return types.codec().unpack(message);
  }

  /** Reads one page of names from the store, in the order of their UTF-8 bytes. */
  public List<ProcessName> withDeadLetters(String after, int limit) {
    return reader.find(store -> store.labelled(Labels.DEAD, after, limit), List.of());
  }

  /** Asks the worker to retry or discard a dead letter, and waits until it has stored that. */
  public Answer.Kind decide(StoredWorker worker, UUID letter, boolean isRetry) {
    Ownership ownership = worker.ownership();
    var to =
        new Addressee(
            worker.name().value(), ownership.shard().isDeclared() ? ownership.type() : "");
    var answer = new CompletableFuture<Answer>();
    mailTransport.call(
        to, replyTo -> new MailMessage.Decision(replyTo, letter, isRetry), answer::complete);
    return Waits.await(answer, DECISION_WAIT, Answer.BUSY).kind();
  }

  /** Asks an id to derive and store its labels, its view and its expiry. */
  public CompletableFuture<Answer.Kind> refresh(ProcessName name) {
    var answer = new CompletableFuture<Answer.Kind>();
    mailTransport.call(
        new Addressee(name.value(), ""),
        MailMessage.FillView::new,
        it -> answer.complete(it.kind()));
    return answer.completeOnTimeout(
        Answer.Kind.BUSY, DECISION_WAIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Asks the store at most every two seconds, and never throws. If the store has not answered a
   * second after it was asked, this is the last count, or empty without one.
   */
  public Optional<DeadLetterCount> countDeadLetters() {
    var _ = Waits.await(startCounting(), restOfWait(), false);
    return count;
  }

  private synchronized CompletableFuture<Boolean> startCounting() {
    if (counting.isDone()
        && System.nanoTime() - countingNanos >= COUNT_AGE_NANOS
        && reader.isUp()) {
      countingNanos = System.nanoTime();
      counting =
          lanes
              .search(store -> store.labelled(Labels.DEAD, "", DeadLetterCount.WORKERS_MAX).size())
              .handle(
                  (workers, _) -> {
                    count = workers == null ? count : Optional.of(new DeadLetterCount(workers));
                    return true;
                  });
    }
    return counting;
  }

  private synchronized Duration restOfWait() {
    return COUNT_WAIT.minusNanos(System.nanoTime() - countingNanos);
  }
}
