package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Floods of large messages between two nodes and their clients. */
@Timeout(300)
@SuppressWarnings("NullAway.Init") // start sets the fields
class OverloadIT {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final int BYTES = 100_000;

  sealed interface Message {}

  record Put(int number, String load) implements Message {}

  record Count(String load, ReplyTo<Integer> replyTo) implements Message {}

  /** Counts the messages that arrive in order. It is slow until the gate opens. */
  record Sink(CountDownLatch gate) implements Worker<Integer, Message> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Message message, Integer count) throws InterruptedException {
      if (message instanceof Count query) {
        query.replyTo().reply(count);
        return Next.proceed(count);
      }
      var _ = gate.await(100, TimeUnit.MILLISECONDS);
      return Next.proceed(((Put) message).number() == count ? count + 1 : count);
    }
  }

  private final CountDownLatch gate = new CountDownLatch(1);
  private final WorkerType<Integer, Message, String> type =
      WorkerType.perId("sink", Sink.class, _ -> new Sink(gate));
  private RosterNode a;
  private RosterNode b;

  @BeforeEach
  void start() throws Exception {
    a = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type);
    b =
        RosterNode.start(
            NodeOptions.loopback("b", HostPort.of(a.gossipAddress()))
                .withStore("memory")
                .withDrainTimeout(LONG),
            type);
    assertThat(b.awaitReady(LONG)).isTrue();
  }

  @AfterEach
  void stop() {
    b.crash();
    a.crash();
  }

  private RosterClient clientOf(RosterNode node) {
    var client =
        RosterClient.builder("roster")
            .address(node.linkAddress())
            .withoutDiscovery()
            .module(type)
            .open();
    assertThat(client.awaitConnected(LONG)).isTrue();
    return client;
  }

  private static int count(WorkerRef<Message> sink, int bytes) {
    return sink.<Integer>call(reply -> new Count("x".repeat(bytes), reply), LONG).orElseThrow();
  }

  private String idOnB() {
    for (int i = 0; ; i++) {
      String id = "id" + i % 100;
      var _ = count(b.worker(type, id), 0);
      if (b.names().whereis("sink/" + id).filter(pid -> pid.node().equals(b.id())).isPresent()) {
        return id;
      }
    }
  }

  @Test
  void a_leave_moves_a_backlog_that_exceeds_the_link_buffer_and_the_budget_of_the_target() {
    ByteBudget target = ByteBudget.of(a.system());
    target.setLimit(40 << 20);
    String id = idOnB();
    for (int i = 0; i < 700; i++) {
      b.worker(type, id).cast(new Put(i, "x".repeat(BYTES)), LONG).orElseThrow();
    }

    var _ = b.leave();
    gate.countDown();

    await().atMost(LONG).until(() -> target.usedBytes() == 0);
    assertThat(count(a.worker(type, id), 0)).isEqualTo(700);
  }

  @Test
  void a_client_is_refused_for_a_slow_worker_but_not_for_others() {
    ByteBudget budget = ByteBudget.of(b.system());
    budget.setLimit(4 << 20);
    String id = idOnB();
    try (var client = clientOf(b)) {
      WorkerRef<Message> slow = client.worker(type, id);
      int accepted = -1;
      CallResult<?> result;
      do {
        result = slow.cast(new Put(++accepted, "x".repeat(BYTES)), LONG);
      } while (result instanceof CallResult.Replied && accepted < 1_000);

      assertThat(result)
          .isInstanceOfSatisfying(
              CallResult.Failed.class,
              it -> assertThat(it.failure()).isInstanceOf(CallFailure.Overloaded.class));
      assertThat(count(client.worker(type, "bystander"), BYTES)).isZero();
      gate.countDown();
      await().atMost(LONG).until(() -> budget.usedBytes() == 0);
      assertThat(count(slow, 5 << 20)).as("a call above the whole budget").isEqualTo(accepted);
    }
  }
}
