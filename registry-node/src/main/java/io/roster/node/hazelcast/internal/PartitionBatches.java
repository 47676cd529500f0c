package io.roster.node.hazelcast.internal;

import com.google.common.collect.Lists;
import com.hazelcast.core.HazelcastInstance;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Submits operations to Hazelcast's partitions with group commit. Thread-safe.
 *
 * <p>Each partition has at most one batch in flight; operations that arrive meanwhile form the
 * next. A single operation is sent immediately, and operations on one entry stay in order.
 */
public abstract class PartitionBatches<O, A> {

  private static final Logger LOG = Loggers.of(PartitionBatches.class);
  private static final long BATCH_BYTES_MAX = 4 << 20;

  /** How long an operation may wait for its partition. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A live backup replies within this time, unless the cluster is overloaded. */
  private static final long ACKNOWLEDGED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A batch that takes longer counts as slow, and after a failure as lost. */
  private static final long LOST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final String name;
  private final Supplier<@Nullable String> guard;
  private final Map<Integer, PartitionQueue<O, A>> queues = new ConcurrentHashMap<>();
  private final Turns turns =
      new Turns(
          4 * Runtime.getRuntime().availableProcessors(),
          Ticker.SYSTEM,
          CompletableFuture.delayedExecutor(
              Turns.LONG.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
  private volatile @Nullable HazelcastInternals hazelcast;

  /** When a connection between members was last lost. */
  private volatile long cutNanos = System.nanoTime();

  /**
   * Operations are unavailable until {@link #use}.
   *
   * @param guard returns why this member's results are unreliable, or null
   */
  public PartitionBatches(String name, Supplier<@Nullable String> guard) {
    this.name = name;
    this.guard = guard;
  }

  public abstract int partition(HazelcastInternals member, O operation);

  /** Estimates the bytes of a large operation. */
  public abstract long size(O operation);

  /** Returns one result for each operation, in their order. */
  public abstract CompletionStage<List<A>> run(
      HazelcastInternals member, int partition, List<O> batch);

  /** The result of an operation that had no effect. */
  public abstract A unavailable(String reason);

  /** The result of an operation that may have had an effect. */
  public abstract A indeterminate(String reason);

  /** These partitions may have lost writes. That is only possible, unless {@code isLikely}. */
  public abstract void partitionsLost(Set<Integer> partitions, boolean isLikely);

  public @Nullable HazelcastInternals member() {
    return hazelcast;
  }

  public void use(@Nullable HazelcastInstance instance) {
    hazelcast = instance == null ? null : new HazelcastInternals(instance);
  }

  /** Does not block. Calls {@code done} once, on any thread; it must not block either. */
  public void submit(O operation, Consumer<A> done) {
    var one = new Waiting<>(operation, done, System.nanoTime());
    var current = hazelcast;
    if (current == null) {
      one.complete(unavailable("Hazelcast has not joined yet"));
      return;
    }
    int partition;
    try {
      partition = partition(current, operation);
    } catch (RuntimeException e) {
      one.complete(unavailable("Hazelcast: " + e));
      return;
    }
    PartitionQueue<O, A> queue = queues.computeIfAbsent(partition, _ -> new PartitionQueue<>());
    if (queue.add(one)) {
      sendNext(partition, queue);
    }
  }

  private void sendNext(int partition, PartitionQueue<O, A> queue) {
    turns.await(turn -> send(partition, queue, turn));
  }

  private void send(int partition, PartitionQueue<O, A> queue, Turns.Turn turn) {
    List<Waiting<O, A>> sent = queue.next(this::size);
    if (sent.isEmpty()) {
      turn.end();
      return;
    }
    var current = hazelcast;
    String reason = current == null ? "Hazelcast is being restarted" : guard.get();
    if (current == null || reason != null) {
      sent.forEach(one -> one.complete(unavailable(String.valueOf(reason))));
      turn.end();
      sendNext(partition, queue);
      return;
    }

    var flight =
        new Flight<>(sent, current.version(partition), System.nanoTime(), new AtomicBoolean());
    queue.flight = flight;
    CompletionStage<List<A>> running;
    try {
      running =
          run(current, partition, Lists.transform(sent, Waiting::operation))
              .thenComposeAsync(answers -> current.witnessed(partition, answers), Runnable::run);
    } catch (RuntimeException e) {
      running = CompletableFuture.failedFuture(e);
    }
    var _ =
        running.whenCompleteAsync(
            (answers, failure) -> {
              if (flight.end()) {
                boolean isFast = System.nanoTime() - flight.sinceNanos <= LOST_NANOS;
                queue.onBatch(sent.size(), isFast && answers != null);
                turn.end();
                returned(sent, answers, failure);
                sendNext(partition, queue);
              }
            },
            Runnable::run);
  }

  private void returned(
      List<Waiting<O, A>> sent, @Nullable List<A> answers, @Nullable Throwable failure) {
    String reason = guard.get();
    if (answers == null || answers.size() != sent.size() || reason != null) {
      LOG.debug("{}: {} operations failed: {}", name, sent.size(), reason, failure);
      String detail = reason == null ? "Hazelcast: " + failure : reason;
      sent.forEach(one -> one.complete(indeterminate(detail)));
      return;
    }
    for (int i = 0; i < sent.size(); i++) {
      sent.get(i).complete(answers.get(i));
    }
  }

  /** Fails operations that have been queued for too long. Call it periodically. */
  public void refuseOverdue() {
    long now = System.nanoTime();
    for (var queue : queues.values()) {
      queue
          .overdue(now)
          .forEach(one -> one.complete(unavailable("a Hazelcast partition does not reply")));
    }
  }

  void connectionLost() {
    cutNanos = System.nanoTime();
  }

  /**
   * Fails batches that may be waiting for a former backup or a lost message; Hazelcast would wait
   * for seconds. Call it repeatedly after a failure or migration.
   */
  void failStalled(IntPredicate partitions) {
    var current = hazelcast;
    if (current == null) {
      return;
    }
    long now = System.nanoTime();
    queues.forEach(
        (partition, queue) -> {
          var flight = queue.flight;
          if (flight == null || !partitions.test(partition)) {
            return;
          }
          boolean mayBeLost =
              flight.version != current.version(partition) || flight.sinceNanos - cutNanos < 0;
          if (now - flight.sinceNanos > (mayBeLost ? ACKNOWLEDGED_NANOS : LOST_NANOS)) {
            fail(partition, queue, flight, "a member has failed");
          }
        });
  }

  /** Fails the batches in flight. */
  void failAll(String reason) {
    queues.forEach((partition, queue) -> fail(partition, queue, queue.flight, reason));
  }

  private void fail(
      int partition, PartitionQueue<O, A> queue, @Nullable Flight<O, A> flight, String reason) {
    if (flight != null && flight.end()) {
      queue.onBatch(flight.sent.size(), false);
      flight.sent.forEach(one -> one.complete(indeterminate(reason)));
      sendNext(partition, queue);
    }
  }

  private record Flight<O, A>(
      List<Waiting<O, A>> sent, int version, long sinceNanos, AtomicBoolean isOver) {
    /** Returns true once; that caller completes the operations. */
    boolean end() {
      return isOver.compareAndSet(false, true);
    }
  }

  private record Waiting<O, A>(O operation, Consumer<A> done, long sinceNanos) {

    void complete(A result) {
      try {
        done.accept(result);
      } catch (RuntimeException e) {
        LOG.error("a listener for the result of {} failed", operation, e);
      }
    }
  }

  /** The unsent operations of one partition. */
  private static final class PartitionQueue<O, A> {
    private final ArrayDeque<Waiting<O, A>> waiting = new ArrayDeque<>();
    private final BatchLimit limit = new BatchLimit();
    private boolean isBusy;

    private volatile @Nullable Flight<O, A> flight;

    /** Returns whether the caller must send the next batch. */
    synchronized boolean add(Waiting<O, A> one) {
      waiting.add(one);
      boolean wasBusy = isBusy;
      isBusy = true;
      return !wasBusy;
    }

    /** Takes the next batch. If it is empty, the partition becomes idle. */
    synchronized List<Waiting<O, A>> next(ToLongFunction<O> size) {
      var batch = new ArrayList<Waiting<O, A>>();
      long bytes = 0;
      while (!waiting.isEmpty() && batch.size() < limit.get() && bytes < BATCH_BYTES_MAX) {
        var one = waiting.remove();
        bytes += size.applyAsLong(one.operation);
        batch.add(one);
      }
      isBusy = !batch.isEmpty();
      return batch;
    }

    synchronized void onBatch(int size, boolean wasFast) {
      limit.onBatch(size, wasFast);
    }

    synchronized List<Waiting<O, A>> overdue(long now) {
      var late = new ArrayList<Waiting<O, A>>();
      while (!waiting.isEmpty() && now - waiting.element().sinceNanos > WAIT_NANOS) {
        late.add(waiting.remove());
      }
      return late;
    }
  }
}
