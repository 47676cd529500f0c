package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.Weight;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.RosterNode;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every message is handled, refused or counted as dropped, and gives its bytes back. */
@Timeout(300)
class WorkerBudgetTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final int SENDS = 100;
  private static final RemoteFunction<String, String> SLOW =
      new RemoteFunction<>("slow", String.class, String.class);

  record Put(boolean crashes, String load) {}

  record Sink(Runnable work) implements Worker<Integer, Put> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Put put, Integer count) {
      if (!put.load().isEmpty()) {
        work.run();
      }
      if (put.crashes()) {
        throw new IllegalStateException("as asked");
      }
      return Next.proceed(count + 1);
    }
  }

  record Ask(String text, ReplyTo<String> replyTo) {}

  record Echo() implements Worker<Integer, Ask> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Ask ask, Integer count) {
      ask.replyTo().reply(ask.text().repeat(1_000_000));
      return Next.proceed(count + 1);
    }
  }

  private final CountDownLatch gate = new CountDownLatch(1);
  private final AtomicInteger handled = new AtomicInteger();
  private final WorkerType<Integer, Put, String> type =
      WorkerType.perId("sink", Sink.class, _ -> new Sink(this::work));
  private final TestCluster cluster =
      TestCluster.start(
          2,
          RosterCluster.DATABASE,
          type,
          context ->
              context.function(
                  SLOW,
                  _ -> {
                    work();
                    return "";
                  }));
  private final RosterNode owner = startWorker();
  private final RosterNode other = cluster.nodes().get(1 - cluster.nodes().indexOf(owner));
  private final ByteBudget budget = ByteBudget.of(owner.system());

  WorkerBudgetTest() {
    budget.setLimit(1 << 20);
  }

  @AfterEach
  void stop() {
    gate.countDown();
    cluster.close();
  }

  private RosterNode startWorker() {
    cluster.worker(type, "slow").cast(new Put(false, ""), LONG).orElseThrow();
    return cluster.node(cluster.nodeOf(type, "slow"));
  }

  private void work() {
    Uninterruptibles.awaitUninterruptibly(gate);
    handled.incrementAndGet();
  }

  private int flood(RosterNode from) {
    int accepted = 0;
    for (int i = 0; i < SENDS; i++) {
      var result = from.worker(type, "slow").cast(new Put(i == 3, "x".repeat(50_000)), LONG);
      accepted += result instanceof CallResult.Replied ? 1 : 0;
    }
    return accepted;
  }

  private void assertAccountedFor(int accepted) {
    await().atMost(LONG).until(() -> budget.usage(0).refused() > 0);
    assertThat(budget.usedBytes()).isLessThan(budget.limitBytes());
    gate.countDown();
    await()
        .atMost(LONG)
        .until(
            () -> handled.get() + budget.usage(0).dropped() == accepted && budget.usedBytes() == 0);
  }

  @Test
  void a_local_sender_sees_each_refusal() {
    assertAccountedFor(flood(owner));
    assertThat(budget.usage(0).dropped()).isZero();
  }

  @Test
  void a_refused_cast_from_another_node_is_counted_once() {
    assertAccountedFor(flood(other));
    assertThat(budget.usage(0).dropped()).isPositive();
    assertThat(ByteBudget.of(other.system()).usage(0).dropped()).isZero();
  }

  @Test
  void running_functions_draw_from_the_budget() {
    int accepted = 0;
    for (int i = 0; i < SENDS; i++) {
      accepted +=
          other.rpc().cast(owner.id().name(), SLOW, "x".repeat(50_000))
                  instanceof SendResult.Delivered
              ? 1
              : 0;
    }
    assertAccountedFor(accepted);
  }

  @Test
  void calls_that_wait_for_a_node_draw_from_the_budget() {
    var unplaced = WorkerType.perId("echo", Echo.class, _ -> new Echo()).withRole("absent");
    try (var alone = TestCluster.start(1, unplaced)) {
      ByteBudget own = ByteBudget.of(alone.node().system());
      own.setLimit(1 << 20);
      WorkerRef<Ask> echo = alone.node().worker(unplaced, "id");
      var calls =
          Stream.generate(() -> echo.<String>callAsync(to -> new Ask("x".repeat(50_000), to), LONG))
              .limit(SENDS)
              .toList();

      assertThat(calls.getLast().join())
          .isInstanceOfSatisfying(
              CallResult.Failed.class,
              it -> assertThat(it.failure()).isInstanceOf(CallFailure.Overloaded.class));
      assertThat(own.usage(1).largest().getFirst().kind()).isEqualTo("held");
      calls.forEach(call -> call.cancel(false));
      await().atMost(LONG).until(() -> own.usedBytes() == 0);
    }
  }

  @Test
  void replies_larger_than_the_budget_arrive() {
    var echo = WorkerType.perId("echo", Echo.class, _ -> new Echo());
    try (var alone = TestCluster.start(1, RosterCluster.DATABASE, echo)) {
      ByteBudget own = ByteBudget.of(alone.node().system());
      own.setLimit(500_000);
      var calls =
          Stream.generate(
                  () ->
                      alone
                          .node()
                          .worker(echo, "id")
                          .<String>callAsync(to -> new Ask("x", to), LONG))
              .limit(10)
              .toList();

      assertThat(calls)
          .allSatisfy(call -> assertThat(call.join().orElseThrow()).hasSize(1_000_000));
      await().atMost(LONG).until(() -> own.usedBytes() == 0);
    }
  }

  @Test
  void a_protobuf_message_weighs_what_it_contains() {
    assertThat(Weight.of(BytesValue.of(ByteString.copyFrom(new byte[50_000]))).bytes())
        .isBetween(50_000L, 51_000L);
  }

  @Test
  void what_slow_subscribers_miss_is_counted() {
    Pid process =
        owner
            .system()
            .spawn(
                self -> {
                  while (true) {
                    var _ = self.receive();
                    work();
                  }
                });
    var _ = owner.topics().subscribe("news", process);
    try (var _ = owner.subscribe("news", Put.class, _ -> work())) {
      for (int i = 0; i < SENDS; i++) {
        var _ = other.topics().publish("news", new Put(false, "x".repeat(50_000)));
      }
      assertAccountedFor(2 * SENDS);
    }
  }
}
