package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.worker.Durability;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A memory store that is full or frozen. */
@Timeout(120)
final class RefusedChangesIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final WorkerType<String, Grow, String> TEXT =
      WorkerType.perId("text", Text.class, _ -> new Text()).withDurability(new Durability.OnMove());

  record Grow(boolean isLater, ReplyTo<Integer> reply) {}

  static final class Text implements Worker<String, Grow> {
    @Override
    public String initialState() {
      return "x"; // an empty state would leave the store empty until a move
    }

    @Override
    public Next<String> handle(Grow message, String text) {
      if (message.isLater()) {
        return Next.proceed(text).thenContinue(new Grow(false, message.reply()));
      }
      message.reply().reply(text.length() + 1);
      return Next.proceed(text + "x");
    }
  }

  /** Sends itself two messages, of which the first enlarges its state once the store is full. */
  final class Diary implements Worker<String, String> {
    private final WorkerContext worker;

    Diary(WorkerContext worker) {
      this.worker = worker;
    }

    @Override
    public String initialState() {
      return "";
    }

    @Override
    public Next<String> handle(String message, String text) {
      if (message.equals("begin")) {
        worker.send(diary, worker.id(), "append a letter");
        worker.send(diary, worker.id(), "end");
      } else if (message.equals("end")) {
        lastText.complete(text);
      } else {
        cluster.storeBytesMax = 1;
        await()
            .atMost(TIMEOUT)
            .until(() -> a.fleet.admin().memoryStatus().filter(it -> it.fill() >= 1).isPresent());
        return Next.proceed(text + "x");
      }
      return Next.proceed(text);
    }
  }

  private final CompletableFuture<String> lastText = new CompletableFuture<>();
  private final WorkerType<String, String, String> diary =
      WorkerType.perId("diary", Diary.class, Diary::new);
  private final TallyFleet tallies = new TallyFleet(TIMEOUT, List.of(TEXT, diary));
  private final FleetCluster cluster = tallies.cluster;
  private final Node a = cluster.start("a");

  @AfterEach
  void close() {
    tallies.close();
  }

  @Test
  void a_full_store_also_refuses_growth_in_a_continuation() {
    WorkerRef<Grow> text = a.fleet.worker(TEXT, "1");
    var _ = text.<Integer>call(reply -> new Grow(true, reply), TIMEOUT).orElseThrow();
    cluster.storeBytesMax = 1;
    await().atMost(TIMEOUT).until(() -> a.fleet.admin().memoryStatus().orElseThrow().fill() >= 1);

    CallResult<Integer> result = text.call(reply -> new Grow(true, reply), TIMEOUT);

    assertThat(result).asString().contains("NotSent", "the memory store is full");
  }

  @Test
  void a_full_store_delivers_a_reliable_send_that_frees_more_than_its_handler_adds()
      throws Exception {
    var _ = a.fleet.worker(diary, "1").cast("begin", TIMEOUT).orElseThrow();

    assertThat(lastText.get()).isEqualTo("x");
  }

  @Test
  void a_freeze_is_not_confirmed_until_the_sides_of_a_split_have_merged() throws Exception {
    Node b = cluster.start("b");
    cluster.awaitWorking();
    cluster.cut(b);
    cluster.reconnect();
    ExportAccess access = a.fleet.admin().exports();

    var _ = access.setFrozen(true);
    var agreement = new FutureTask<>(access::awaitAgreement);
    Thread.startVirtualThread(agreement);
    await().atMost(TIMEOUT).until(b.fleet.admin().exports()::isFrozen);
    var ticks = new CountDownLatch(20);
    cluster.onTick = ticks::countDown;
    ticks.await();

    assertThat(agreement).isNotDone();
    cluster.heal();
    assertThat(agreement.get().nodes()).containsExactly(a.id, b.id);
  }
}
