package io.roster.node.fleet.internal.host.storage;

import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Part;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls the store in batches, on a few threads. Thread-safe.
 *
 * <p>A lane takes all that has arrived during its last call. So a single writer pays for one
 * statement, and a thousand writers share one. Under such a load, most of the cost is that of each
 * statement: a second lane for commits lowers the rate, and a short wait for more rows raises it.
 *
 * <p>Large writes and large loads have their own lanes, so small ones pass them.
 */
public final class StoreLanes implements StoreClient {

  private static final Logger LOG = Loggers.of(StoreLanes.class);

  /** After a batch of this size, a statement has taken a millisecond anyway. */
  private static final int BUSY_BATCH = 64;

  private static final Duration LINGER = Duration.ofMillis(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** A call that takes longer is a problem, and a failure is one for so long. */
  private static final long PROBLEM_NANOS = Duration.ofMillis(1_500).toNanos();

  /** Each batch of large loads first reads the sizes of so many rows. */
  private static final int LARGE_LOADS_MAX = 64;

  /** The workers that fill the heap may be waiting for the one that is not loaded. */
  private static final int PAUSES_MAX = 10;

  private record Item<I, R>(I request, Reply<R> reply) {}

  private record Failure(String reason, long nanos) {}

  /** Requests beyond the results are sent again. */
  @FunctionalInterface
  private interface Call<I, R> {
    List<R> run(List<I> requests) throws StoreException;
  }

  private final WorkerStore store;
  private final Part part;
  private final Runnable afterReply;
  private final BooleanSupplier isHeapShort;
  private final Function<String, Executor> threads;
  private final List<Lane<?, ?>> lanes = new ArrayList<>();
  private final Lane<Change, Change.Result> commits;
  private final Lane<Change, Change.Result> largeCommits;
  private final Lane<WorkerStore.Load, Optional<Row>> loads;
  private final Lane<WorkerStore.Load, Row> largeLoads;
  private final Lane<Query<Runnable>, Runnable> queries;
  private final Lane<Query<Runnable>, Runnable> urgent;
  private final Lane<Query<Runnable>, Runnable> searches;
  private final Lane<Query<Runnable>, Runnable> checks;
  private volatile boolean isClosed;

  /** The shards that a large commit has locked. A batch with one of them would wait for it. */
  private volatile Set<ShardId> locked = Set.of();

  /**
   * {@code afterReply} runs on the part, after each reply there. While {@code isHeapShort}, one
   * batch of large rows is loaded each second.
   */
  public StoreLanes(
      WorkerStore store,
      Part part,
      Function<String, Executor> threads,
      Runnable afterReply,
      BooleanSupplier isHeapShort,
      NodeMeters meters) {
    this.store = store;
    this.part = part;
    this.threads = threads;
    this.afterReply = afterReply;
    this.isHeapShort = isHeapShort;
    var meter = new StoreMeter(store, meters);
    commits = new Lane<>("commit", meter::commit, this::commitBatch);
    largeCommits =
        new Lane<>("commit-large", changes -> commitLarge(meter, changes), this::commitBatch);
    loads = new Lane<>("load", meter::loadSmall, () -> _ -> true);
    largeLoads = new Lane<>("load-large", meter::loadSome, () -> atMost(LARGE_LOADS_MAX));
    queries = new Lane<>("store", this::query, () -> atMost(1));
    urgent = new Lane<>("beat", this::query, () -> atMost(1));
    searches = new Lane<>("search", this::query, () -> atMost(1));
    lanes.remove(searches); // a slow search is no outage
    checks = new Lane<>("verify", this::query, () -> atMost(1));
  }

  private List<Change.Result> commitLarge(StoreMeter meter, List<Change> changes)
      throws StoreException {
    locked =
        changes.stream()
            .filter(this::isLarge)
            .map(it -> it.ownership().shard())
            .collect(Collectors.toSet());
    try {
      return meter.commit(changes);
    } finally {
      locked = Set.of();
    }
  }

  private boolean isLarge(Change change) {
    return change.bytes() > WorkerStore.SMALL_BYTES_MAX;
  }

  private Predicate<Change> commitBatch() {
    var bytes = new AtomicLong();
    return oneOwnershipPerShard()
        .and(
            change -> {
              long before = bytes.getAndAdd(change.bytes());
              return before == 0 || bytes.get() <= WorkerStore.BATCH_BYTES_MAX;
            });
  }

  /** A shard that was lost and opened again may still write under both ownerships. */
  private static Predicate<Change> oneOwnershipPerShard() {
    var terms = new HashMap<ShardId, Ownership>();
    return change -> {
      Ownership first = terms.putIfAbsent(change.ownership().shard(), change.ownership());
      return first == null || first.term() == change.ownership().term();
    };
  }

  private static <I> Predicate<I> atMost(int count) {
    var taken = new AtomicLong();
    return _ -> taken.incrementAndGet() <= count;
  }

  private List<Runnable> query(List<Query<Runnable>> one) throws StoreException {
    return List.of(one.getFirst().on(store));
  }

  @Override
  public void load(WorkerStore.Load load, Reply<Row> reply) {
    Consumer<Optional<Row>> onRow =
        row -> row.ifPresentOrElse(reply::onResult, () -> largeLoads.add(load, reply));
    loads.add(load, Reply.of(onRow, reply::onFailure));
  }

  @Override
  public void commit(Change change, Reply<Change.Result> reply) {
    if (isLarge(change)) {
      largeCommits.add(change, reply);
    } else if (locked.contains(change.ownership().shard())) {
      largeCommits.addFirst(change, reply);
    } else {
      commits.add(change, reply);
    }
  }

  @Override
  public <T> void submit(Query<T> query, Reply<T> reply) {
    submit(queries, query, reply);
  }

  @Override
  public <T> void submitUrgent(Query<T> query, Reply<T> reply) {
    submit(urgent, query, reply);
  }

  private <T> void submit(Lane<Query<Runnable>, Runnable> lane, Query<T> query, Reply<T> reply) {
    lane.add(
        on -> {
          T result = query.on(on);
          return () -> reply.onResult(result);
        },
        Reply.of(this::replyOnPart, failure -> replyOnPart(() -> reply.onFailure(failure))));
  }

  private void replyOnPart(Runnable task) {
    part.execute(
        () -> {
          afterReply.run();
          task.run();
        });
  }

  /** Runs a query once. The future completes on the part. */
  public <T> CompletableFuture<T> ask(Query<T> query) {
    return ask(queries, query);
  }

  /** Like {@link #ask(Query)}, for the check for lost writes, which other work must not delay. */
  <T> CompletableFuture<T> check(Query<T> query) {
    return ask(checks, query);
  }

  /** Like {@link #ask(Query)}, for a query that must not delay the opening of shards. */
  public <T> CompletableFuture<T> search(Query<T> query) {
    return ask(searches, query);
  }

  private <T> CompletableFuture<T> ask(Lane<Query<Runnable>, Runnable> lane, Query<T> query) {
    var result = new CompletableFuture<T>();
    submit(lane, query, Reply.of(result::complete, result::completeExceptionally));
    return result;
  }

  /** Why the store does not answer, if it does not. */
  Optional<String> problem() {
    long now = System.nanoTime();
    for (Lane<?, ?> lane : lanes) {
      Failure last = lane.failure;
      if (last != null && (lane.isCalling ? lane.callNanos : now) - last.nanos < PROBLEM_NANOS) {
        return Optional.of(last.reason);
      }
    }
    return lanes.stream()
            .filter(lane -> !lane.equals(largeCommits) && !lane.equals(largeLoads))
            .anyMatch(lane -> lane.isCalling && now - lane.callNanos > PROBLEM_NANOS)
        ? Optional.of("it has not replied for over a second")
        : Optional.empty();
  }

  /** Nothing is sent or answered from now on. */
  public void close() {
    isClosed = true;
  }

  private final class Lane<I, R> {
    private final Executor thread;
    private final Call<I, R> call;

    /** Creates the test of whether a further request fits into a batch. */
    private final Supplier<Predicate<I>> batching;

    private final Deque<Item<I, R>> queue = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile boolean isCalling;
    private volatile long callNanos;
    private volatile @Nullable Failure failure;
    private int paused;

    Lane(String name, Call<I, R> call, Supplier<Predicate<I>> batching) {
      this.call = call;
      this.batching = batching;
      thread = threads.apply(name);
      lanes.add(this);
    }

    void add(I request, Reply<R> reply) {
      queue.add(new Item<>(request, reply));
      schedule();
    }

    void addFirst(I request, Reply<R> reply) {
      queue.addFirst(new Item<>(request, reply));
      schedule();
    }

    private void schedule() {
      if (!isScheduled.get() && !queue.isEmpty() && isScheduled.compareAndSet(false, true)) {
        thread.execute(this::run);
      }
    }

    private void resume() {
      isScheduled.set(false);
      schedule();
    }

    private void run() {
      if (paused < PAUSES_MAX && !isClosed && equals(largeLoads) && isHeapShort.getAsBoolean()) {
        paused++;
        var _ = part.timers().after(RETRY_DELAY, this::resume);
        return;
      }
      paused = 0;
      List<Item<I, R>> batch = take(batching.get(), WorkerStore.BATCH_MAX);
      if (isClosed) {
        return;
      }
      List<R> results;
      try {
        results = batch.isEmpty() ? List.of() : attempt(batch);
      } catch (StoreException e) {
        fail(batch, e);
        return;
      }
      Iterator<R> result = results.iterator();
      batch.subList(results.size(), batch.size()).reversed().forEach(queue::addFirst);
      answer(batch.subList(0, results.size()), reply -> reply.onResult(result.next()));
      if (results.size() >= BUSY_BATCH && results.size() < WorkerStore.BATCH_MAX) {
        var _ = part.timers().after(LINGER, this::resume);
      } else {
        resume();
      }
    }

    /** Survives an error too: a lane that stops would leave this node's shards without writes. */
    private void answer(List<Item<I, R>> items, Consumer<Reply<R>> how) {
      for (Item<I, R> item : items) {
        try {
          how.accept(item.reply);
        } catch (Throwable thrown) {
          LOG.error("cannot pass on a result of the store", thrown);
        }
      }
    }

    private List<Item<I, R>> take(Predicate<I> fits, int countMax) {
      var batch = new ArrayList<Item<I, R>>();
      for (var next = queue.poll(); next != null; next = queue.poll()) {
        if (batch.size() == countMax || !fits.test(next.request)) {
          queue.addFirst(next);
          break;
        }
        batch.add(next);
      }
      return batch;
    }

    private List<R> attempt(List<Item<I, R>> batch) throws StoreException {
      callNanos = System.nanoTime();
      isCalling = true;
      try {
        List<R> results = call.run(batch.stream().map(Item::request).toList());
        failure = null;
        return results;
      } catch (RuntimeException | Error e) {
        LOG.error("a call to the store has failed", e);
        throw new StoreException(e.getClass().getName(), true, e);
      } finally {
        isCalling = false;
      }
    }

    /** Fails the waiting requests too, so that only those come back that somebody still wants. */
    private void fail(List<Item<I, R>> batch, StoreException cause) {
      String reason = String.valueOf(cause.getMessage());
      failure = new Failure(reason, System.nanoTime());
      List<Item<I, R>> waiting = take(_ -> true, Integer.MAX_VALUE);
      var _ = part.timers().after(RETRY_DELAY, this::resume);
      if (!isClosed) {
        var unsent = new StoreException(reason, false, cause);
        answer(batch, reply -> reply.onFailure(cause));
        answer(waiting, reply -> reply.onFailure(unsent));
      }
    }
  }
}
