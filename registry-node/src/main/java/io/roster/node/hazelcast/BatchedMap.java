package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.ProcessName;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * Group commit. Each partition has at most one batch under way; what arrives meanwhile forms the next
 * one. So a lone operation is sent at once, many go out in large batches, operations on one entry keep
 * their order, and a partition that does not answer delays no other.
 */

/**
 * Submits operations to the entries of one Hazelcast map, in batches. Works while there is an
 * instance. Thread-safe.
 */
final class BatchedMap<V, O, A> {

  private static final Logger LOG = LoggerFactory.getLogger(BatchedMap.class);
  private static final int BATCH_MAX = 2_000;
  private static final long BATCH_BYTES_MAX = 4 << 20;

  /** How long an operation may wait for its partition. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A backup that exists has answered by then, unless the cluster is very busy. */
  private static final long ACKNOWLEDGED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** After a failure, whatever takes longer is taken for lost. */
  private static final long LOST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Schema<V, O, A> schema;
  private final String name;
  private final Supplier<@Nullable String> objection;
  private final Executor sender;
  private final Map<Integer, Lane<O, A>> lanes = new ConcurrentHashMap<>();
  private final List<Consumer<Predicate<ProcessName>>> repairListeners =
      new CopyOnWriteArrayList<>();
  private volatile @Nullable HazelcastInside hazelcast;

  /** When a connection between members was last lost, with the messages on it. */
  private volatile long cutNanos = System.nanoTime();

  /** What became of an operation. */
  sealed interface Result<A> {

    /** The entry gave an answer. */
    record Answered<A>(A answer) implements Result<A> {}

    /** The operation had no effect. */
    record NotDone<A>(String detail) implements Result<A> {}

    /** The operation may have had an effect. */
    record Unknown<A>(String detail) implements Result<A> {}
  }

  /**
   * A map without an instance.
   *
   * @param objection why answers of this member cannot be relied on; null if they can
   * @param sender sends for callers on virtual threads: Hazelcast keeps buffers for every thread
   *     that calls it
   */
  BatchedMap(
      Schema<V, O, A> schema, String name, Supplier<@Nullable String> objection, Executor sender) {
    this.schema = schema;
    this.name = name;
    this.objection = objection;
    this.sender = sender;
  }

  /** Works with {@code instance} from now on; null for none. */
  void use(@Nullable HazelcastInstance instance) {
    hazelcast = instance == null ? null : new HazelcastInside(instance);
  }

  /**
   * Submits an operation. Does not block.
   *
   * @param done called once, on any thread; must not block
   */
  void submit(O operation, Consumer<Result<A>> done) {
    var one = new Waiting<>(operation, done, System.nanoTime());
    if (!Thread.currentThread().isVirtual()) {
      enqueue(one);
      return;
    }
    try {
      sender.execute(() -> enqueue(one));
    } catch (RejectedExecutionException e) {
      one.tell(new Result.NotDone<>("the store is closed"));
    }
  }

  private void enqueue(Waiting<O, A> one) {
    var present = hazelcast;
    if (present == null) {
      one.tell(new Result.NotDone<>("Hazelcast has not joined yet"));
      return;
    }
    int partition;
    try {
      partition = present.partition(schema.key().apply(one.operation).value());
    } catch (RuntimeException e) {
      one.tell(new Result.NotDone<>("Hazelcast: " + e));
      return;
    }
    Lane<O, A> lane = lanes.computeIfAbsent(partition, _ -> new Lane<>());
    if (lane.add(one)) {
      sendNext(partition, lane);
    }
  }

  /** Sends what waits for a partition that has no batch under way. */
  private void sendNext(int partition, Lane<O, A> lane) {
    List<Waiting<O, A>> sent = lane.next(schema);
    if (sent.isEmpty()) {
      return;
    }
    var present = hazelcast;
    String reason = present == null ? "Hazelcast is being restarted" : objection.get();
    if (present == null || reason != null) {
      sent.forEach(one -> one.tell(new Result.NotDone<>(String.valueOf(reason))));
      sendNext(partition, lane);
      return;
    }
    var batch = new Batch<>(schema);

    var flight = new Flight<>(sent, present.version(partition));
    lane.flight = flight;
    CompletionStage<Map<String, byte[]>> running;
    try {
      sent.forEach(one -> batch.add(one.operation));
      running = present.run(name, partition, batch);
    } catch (RuntimeException e) {
      running = CompletableFuture.failedFuture(e);
    }
    var _ =
        running.whenCompleteAsync(
            (answers, failure) -> {
              if (flight.end()) {
                returned(sent, answers, failure);
                sendNext(partition, lane);
              }
            },
            Runnable::run);
  }

  private void returned(
      List<Waiting<O, A>> sent,
      @Nullable Map<String, byte[]> answers,
      @Nullable Throwable failure) {
    String reason = objection.get();
    if (answers == null || reason != null) {
      LOG.debug("{}: {} operations failed: {}", name, sent.size(), reason, failure);
      String detail = reason == null ? "Hazelcast: " + failure : reason;
      sent.forEach(one -> one.tell(new Result.Unknown<>(detail)));
      return;
    }
    // The answers of one entry come in the order of its operations.
    var byKey = new HashMap<String, Iterator<byte[]>>();
    answers.forEach((key, joined) -> byKey.put(key, split(joined)));
    for (var one : sent) {
      one.tell(decode(byKey.get(schema.key().apply(one.operation).value())));
    }
  }

  /* None if they cannot be read: each operation must get some answer. */
  private Iterator<byte[]> split(byte[] joined) {
    try {
      return Portions.split(joined).iterator();
    } catch (IllegalArgumentException e) {
      LOG.warn("{}: expected answers of a batch, got: {}", name, e.getMessage());
      return List.<byte[]>of().iterator();
    }
  }

  private Result<A> decode(@Nullable Iterator<byte[]> rest) {
    if (rest == null || !rest.hasNext()) {
      return new Result.Unknown<>("Hazelcast gave no answer for the entry");
    }
    try {
      return new Result.Answered<>(schema.answers().decode(rest.next()));
    } catch (IOException e) {
      return new Result.Unknown<>("Hazelcast: " + e);
    }
  }

  /** Adds a listener that receives a filter for the entries that may have been lost. */
  void onRepair(Consumer<Predicate<ProcessName>> listener) {
    repairListeners.add(listener);
  }

  /** Reports that any entry may have been lost or merged. */
  void repaired() {
    repairListeners.forEach(listener -> listener.accept(_ -> true));
  }

  /** Reports that the entries of one partition may have been lost. */
  void partitionLost(int partition) {
    repairListeners.forEach(listener -> listener.accept(key -> mayBeIn(partition, key)));
  }

  /** Whether the entry belongs to {@code partition}; true if there is no member to ask. */
  private boolean mayBeIn(int partition, ProcessName key) {
    var present = hazelcast;
    try {
      return present == null || present.partition(key.value()) == partition;
    } catch (HazelcastInstanceNotActiveException e) {
      return true;
    }
  }

  /** Answers operations that have waited for too long. To be called at intervals. */
  void refuseOverdue() {
    long now = System.nanoTime();
    for (var lane : lanes.values()) {
      lane.overdue(now)
          .forEach(one -> one.tell(new Result.NotDone<>("a part of Hazelcast does not answer")));
    }
  }

  /** Takes note that messages between members may have been lost. */
  void connectionLost() {
    cutNanos = System.nanoTime();
  }

  /**
   * Answers operations that may wait for a backup which is none any more, or for a message that was
   * lost. To be called for a while when a member or a connection has failed, or a partition has
   * migrated: Hazelcast itself gives up only after seconds.
   */
  void giveUp(IntPredicate partitions) {
    var present = hazelcast;
    if (present == null) {
      return;
    }
    long now = System.nanoTime();
    lanes.forEach(
        (partition, lane) -> {
          var flight = lane.flight;
          if (flight == null || !partitions.test(partition)) {
            return;
          }
          boolean mayBeLost =
              flight.version != present.version(partition) || flight.sinceNanos - cutNanos < 0;
          if (now - flight.sinceNanos > (mayBeLost ? ACKNOWLEDGED_NANOS : LOST_NANOS)
              && flight.end()) {
            flight.sent.forEach(one -> one.tell(new Result.Unknown<>("a member has failed")));
            sendNext(partition, lane);
          }
        });
  }

  /** A batch on its way. */
  private static final class Flight<O, A> {
    private final List<Waiting<O, A>> sent;

    /** See {@link HazelcastInside#version}. */
    private final int version;

    private final long sinceNanos = System.nanoTime();
    private final AtomicBoolean isOver = new AtomicBoolean();

    Flight(List<Waiting<O, A>> sent, int version) {
      this.sent = sent;
      this.version = version;
    }

    /** Whether the caller is the one to answer it. */
    boolean end() {
      return isOver.compareAndSet(false, true);
    }
  }

  private record Waiting<O, A>(O operation, Consumer<Result<A>> done, long sinceNanos) {

    void tell(Result<A> result) {
      try {
        done.accept(result);
      } catch (RuntimeException e) {
        LOG.error("a listener for the result of {} failed", operation, e);
      }
    }
  }

  /** The operations on one partition that were not sent yet. */
  private static final class Lane<O, A> {
    private final ArrayDeque<Waiting<O, A>> waiting = new ArrayDeque<>();
    private boolean isBusy;

    /** The latest batch. */
    private volatile @Nullable Flight<O, A> flight;

    /** Returns whether the caller is to send it. */
    synchronized boolean add(Waiting<O, A> one) {
      waiting.add(one);
      boolean wasBusy = isBusy;
      isBusy = true;
      return !wasBusy;
    }

    /** Takes the next batch; none if the partition is idle from now on. */
    synchronized List<Waiting<O, A>> next(Schema<?, O, A> schema) {
      var batch = new ArrayList<Waiting<O, A>>();
      long bytes = 0;
      while (!waiting.isEmpty() && batch.size() < BATCH_MAX && bytes < BATCH_BYTES_MAX) {
        var one = waiting.remove();
        bytes += schema.size().applyAsLong(one.operation);
        batch.add(one);
      }
      isBusy = !batch.isEmpty();
      return batch;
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
