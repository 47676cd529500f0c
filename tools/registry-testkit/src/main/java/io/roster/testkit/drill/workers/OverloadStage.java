package io.roster.testkit.drill.workers;

import io.roster.core.internal.patience.PatientTests;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.internal.workers.WorkerCluster;
import io.roster.testkit.overload.LoadWorker;
import io.roster.testkit.overload.OverloadModule;
import io.roster.worker.WorkerRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * The nodes of an overload drill, with a client on each. Failures are {@link
 * IllegalStateException}s.
 */
final class OverloadStage implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(40);
  static final Function<ReplyTo<Boolean>, LoadWorker.Message> SMALL =
      reply -> new LoadWorker.Work(0, 0, reply);

  /** Two nodes have both the local and the remote path, and the least heap to share a load. */
  private static final List<Integer> NODES = List.of(1, 2);

  private static final Poll POLL = Poll.everyMillis(20);

  final WorkerCluster cluster;
  final OverloadStore store;
  final OverloadVerdict verdict;
  private final Path brake;
  private final List<RosterClient> clients = new CopyOnWriteArrayList<>();

  OverloadStage(OverloadStore store, Path logs, OverloadVerdict verdict) {
    this.store = store;
    this.verdict = verdict;
    brake = logs.resolve("brake").toAbsolutePath();
    var options = List.of(PatientTests.jvmOption(), "-D" + OverloadModule.PROPERTY + "=" + brake);
    cluster =
        new WorkerCluster(
            logs, new WorkerCluster.Contents(List.of(), options), Optional.empty(), store.url(), 0);
  }

  /** Starts the nodes that do not run, and new clients. */
  void start() throws InterruptedException {
    clients.forEach(RosterClient::close);
    clients.clear();
    for (int node : NODES) {
      if (!cluster.running().contains(node)) {
        cluster.start(node);
        cluster.awaitReady(node);
      }
    }
    cluster.awaitRecovery();
    NODES.forEach(node -> clients.add(connect(node)));
  }

  private RosterClient connect(int node) {
    var client = cluster.client(node).module(OverloadModule::installTypes).open();
    if (!client.awaitConnected(PATIENCE)) {
      client.close();
      throw new IllegalStateException("cannot connect to n" + node);
    }
    return client;
  }

  Bystander bystander() {
    return new Bystander(connect(NODES.getFirst()), verdict);
  }

  /** Successive turns enter through different nodes. */
  private RosterClient client(int turn) {
    return clients.get(turn % clients.size());
  }

  WorkerRef<LoadWorker.Message> worker(int turn, String id) {
    return client(turn).worker(LoadWorker.TYPE, id);
  }

  WorkerRef<LoadWorker.Message> keyed(int turn, String id) {
    return client(turn).worker(LoadWorker.KEYED, id);
  }

  <R> CallResult<R> call(int turn, String id, Function<ReplyTo<R>, LoadWorker.Message> request) {
    return worker(turn, id).call(request, PATIENCE);
  }

  LoadWorker.Status read(String id) {
    return call(0, id, LoadWorker.Read::new).orElseThrow();
  }

  void brake() throws IOException {
    Files.writeString(brake, "");
  }

  void release() throws IOException {
    Files.deleteIfExists(brake);
  }

  /**
   * Makes {@code count} requests, of which {@code width} are open at a time. Each stands for {@code
   * messages}.
   */
  Outcomes offer(int count, int width, int messages, IntFunction<CallResult<?>> request)
      throws InterruptedException {
    var outcomes = new Outcomes();
    var room = new Semaphore(width);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < count; i++) {
          do {
            cluster.requireAllAlive();
          } while (!room.tryAcquire(1, TimeUnit.SECONDS));
          int turn = i;
          threads.execute(
              () -> {
                try {
                  outcomes.add(request.apply(turn), messages);
                } finally {
                  room.release();
                }
              });
        }
      } catch (IllegalStateException e) {
        threads.shutdownNow();
        throw e;
      }
    }
    return outcomes;
  }

  /** Returns a worker's count once it has reached {@code expected}, or has stopped growing. */
  long awaitHandled(String id, long expected) throws InterruptedException {
    var handled = new AtomicLong(-1);
    Poll.Check<RuntimeException> hasGrown =
        () -> {
          cluster.requireAllAlive();
          return call(0, id, LoadWorker.Read::new)
                  instanceof CallResult.Replied<LoadWorker.Status>(var status)
              && handled.getAndSet(status.handled()) < status.handled();
        };
    while (POLL.until(PATIENCE, hasGrown) && handled.get() < expected) {
      Thread.sleep(POLL.interval());
    }
    return Math.max(0, handled.get());
  }

  @Override
  public void close() {
    clients.forEach(RosterClient::close);
    cluster.close();
  }
}
