package io.roster.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What the writes of a real node cost on PostgreSQL. It prints log bytes and times, and checks only
 * the size of patches. {@code -Dcost.keys=100000} runs the full sizes.
 */
@Requires(Requirement.POSTGRES)
@Tag("slow")
@Timeout(900)
@SuppressWarnings("NullAway.Init") // set before each test
class WriteCostIT extends PostgresFixture {

  private static final int KEYS = Integer.getInteger("cost.keys", 2_000);
  private static final int CALLS = KEYS / 200;
  private static final Semaphore RECEIVED = new Semaphore(0);

  sealed interface Message {}

  record Work(int timers, int sends, ReplyTo<Integer> count) implements Message {}

  record Item() implements Message {}

  record Counter(WorkerContext worker) implements Worker<Integer, Message> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Message message, Integer count) {
      if (message instanceof Work(int timers, int sends, var reply)) {
        IntStream.range(0, timers)
            .forEach(i -> worker.schedule("t" + i, Duration.ofDays(1), new Item()));
        IntStream.range(0, sends).forEach(_ -> worker.send(TYPE, "receiver", new Item()));
        reply.reply(count);
      } else {
        RECEIVED.release();
      }
      return Next.proceed(count + 1);
    }
  }

  private static final WorkerType<Integer, Message, String> TYPE =
      WorkerType.perId("counter", Counter.class, Counter::new).withExactlyOnce(Duration.ofDays(1));

  record Fill(ReplyTo<Boolean> done) {}

  @SuppressWarnings("ArrayRecordComponent") // the codec has no other type for bytes
  record Blob(byte[] bytes) {}

  record Large() implements Worker<Blob, Fill> {
    @Override
    public Blob initialState() {
      return new Blob(new byte[0]);
    }

    @Override
    public Next<Blob> handle(Fill fill, Blob state) {
      var bytes = new byte[4_000_000];
      ThreadLocalRandom.current().nextBytes(bytes);
      fill.done().reply(true);
      return Next.proceed(new Blob(bytes));
    }
  }

  private static final WorkerType<Blob, Fill, String> LARGE =
      WorkerType.perId("large", Large.class, _ -> new Large()).withStateBytesMax(5 << 20);

  private RosterNode node;

  @BeforeEach
  void startNode() throws Exception {
    node = closeLater(RosterNode.start(options.withCluster("n" + options.cluster()), TYPE, LARGE));
    assertThat(node.awaitReady(PATIENCE)).isTrue();
  }

  @Test
  void a_keyed_call_stores_only_what_it_changes() throws Exception {
    inParallel(KEYS, i -> call("keys", i, 0, 0));
    call("timers", -1, KEYS / 10, 0);
    inParallel(10 * CALLS, i -> call("few" + i / 10, i, 0, 0));

    measure("keyed call, 10 keys", CALLS, i -> call("few" + i, KEYS, 0, 0));
    measure("keyed call, " + KEYS + " keys", CALLS, i -> call("keys", KEYS + i, 0, 0));
    measure("keyed call, " + KEYS / 10 + " timers", CALLS, i -> call("timers", i, 0, 0));

    node.close();
    startNode();
    measure(
        "first call after a restart", 1, _ -> assertThat(call("keys", KEYS, 0, 0)).isEqualTo(KEYS));
    for (String id : List.of("keys", "timers")) {
      // One of two writes may be a whole one.
      assertThat(Math.min(storedBy(id, -2), storedBy(id, -3))).isLessThan(500);
    }
  }

  @Test
  void a_delivered_outbox_leaves_no_patches() {
    for (int sends : List.of(KEYS / 10, 3 * KEYS / 100, 3 * KEYS / 10)) {
      measure(
          sends + " sends",
          3,
          i -> {
            call("sender" + sends, i, 0, sends);
            awaitReceived(sends);
          });
    }
    for (int senders : List.of(KEYS / 100, KEYS / 10)) {
      measure(
          senders + " senders",
          1,
          _ -> {
            inParallel(senders, i -> call(senders + "-" + i, 0, 0, 1));
            awaitReceived(senders);
          });
    }

    server.await("SELECT count(*) = 0 FROM roster_patches WHERE name LIKE 'counter/sender%'");
  }

  @Test
  void a_small_worker_is_served_beside_large_states() {
    inParallel(10 * CALLS, i -> call("warm" + i % 50, i, 0, 0));
    printMedian("alone");
    var isDone = new AtomicBoolean();
    var writes =
        CompletableFuture.runAsync(
            () ->
                inParallel(
                    2,
                    i -> {
                      do {
                        assertThat(
                                node.worker(LARGE, "l" + i).call(Fill::new, PATIENCE).orElseThrow())
                            .isTrue();
                      } while (!isDone.get());
                    }),
            Thread::startVirtualThread);
    try {
      server.await("SELECT count(*) = 2 FROM roster_workers WHERE length(state) > 4000000");
      printMedian("beside states of 4 MB");
    } finally {
      isDone.set(true);
    }
    writes.join();
  }

  private void printMedian(String what) {
    var nanos = new long[CALLS];
    for (int i = 0; i < CALLS; i++) {
      long start = System.nanoTime();
      assertThat(call("small" + what.length(), i, 0, 0)).isEqualTo(i);
      nanos[i] = System.nanoTime() - start;
    }
    Arrays.sort(nanos);
    System.out.printf(
        "small worker %s: median %.2f ms, p90 %.2f ms%n",
        what, nanos[CALLS / 2] / 1e6, nanos[CALLS * 9 / 10] / 1e6);
  }

  private static void awaitReceived(int count) {
    assertThat(Uninterruptibles.tryAcquireUninterruptibly(RECEIVED, count, PATIENCE)).isTrue();
  }

  private int call(String id, int key, int timers, int sends) {
    return node.worker(TYPE, id)
        .withKey(new UUID(1, key).toString())
        .<Integer>call(reply -> new Work(timers, sends, reply), PATIENCE)
        .orElseThrow();
  }

  private int storedBy(String id, int key) throws SQLException {
    call(id, key, 0, 0);
    return SqlStoreContract.number(
        server.url(),
        "SELECT length(bytes) FROM roster_patches WHERE name = 'counter/%s' ORDER BY version DESC"
            .formatted(id));
  }

  private static void inParallel(int count, IntConsumer task) {
    var _ =
        IntStream.range(0, count)
            .boxed()
            .gather(
                Gatherers.mapConcurrent(
                    50,
                    i -> {
                      task.accept(i);
                      return i;
                    }))
            .toList();
  }

  private void measure(String what, int times, IntConsumer task) {
    long before = logBytes();
    long start = System.nanoTime();
    IntStream.range(0, times).forEach(task);
    double millis = (System.nanoTime() - start) / 1e6;
    System.out.printf(
        "%s: %d B of log, %.2f ms%n", what, (logBytes() - before) / times, millis / times);
  }

  private long logBytes() {
    return Long.parseLong(server.sql("SELECT pg_current_wal_insert_lsn() - '0/0'").strip());
  }
}
