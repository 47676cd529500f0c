package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class MetricsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final WorkerType<Integer, Message, String> TYPE =
      WorkerType.perId("door", Door.class, _ -> new Door());

  sealed interface Message {}

  record Knock() implements Message {}

  record Count(ReplyTo<Integer> replyTo) implements Message {}

  record Door() implements Worker<Integer, Message> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Message message, Integer knocks) {
      if (message instanceof Count(var replyTo)) {
        replyTo.reply(knocks);
        return Next.proceed(knocks);
      }
      return Next.proceed(knocks + 1);
    }
  }

  @Test
  void messages_calls_mailboxes_and_restarts_reach_prometheus_and_another_registry()
      throws Exception {
    var own = new SimpleMeterRegistry();
    try (var node =
        RosterNode.builder(NodeOptions.loopback("a").withStore("memory")).module(TYPE).start()) {
      node.metrics().bindTo(own);
      node.awaitReady(TIMEOUT);
      var door = node.worker(TYPE, "front");
      door.cast(new Knock(), TIMEOUT).orElseThrow();
      door.call(Count::new, TIMEOUT).orElseThrow();
      var first = node.names().whereis(new ProcessName(door.name())).orElseThrow();
      node.system().exit(first, ExitReason.killed());
      assertThat(node.system().awaitExit(first, TIMEOUT)).isPresent();
      door.call(Count::new, TIMEOUT).orElseThrow();
      var second = node.names().whereis(new ProcessName(door.name())).orElseThrow();

      awaitMetrics(
          node,
          "roster_worker_messages_total{node=\"a\",type=\"door\"} 3.0",
          "roster_worker_call_duration_seconds_bucket{node=\"a\",type=\"door\",le=\"+Inf\"} 2",
          "roster_worker_starts_total{node=\"a\"} 2.0",
          "roster_worker_restarts_total{node=\"a\"} 1.0",
          "roster_workers{node=\"a\",state=\"running\"} 1.0",
          "roster_workers{node=\"a\",state=\"missing\"} 0.0",
          "roster_links{node=\"a\",state=\"direct\"} 0.0");
      assertThat(own.get("roster.worker.call.duration").tag("node", "a").timer().count())
          .isEqualTo(2);

      node.system().suspend(second);
      for (int i = 0; i < 500; i++) {
        door.cast(new Knock());
      }
      await()
          .atMost(TIMEOUT)
          .until(() -> own.get("roster.mailbox.messages.max").gauge().value() >= 500);
      node.system().resume(second);
    }

    assertThat(own.getMeters()).isEmpty();
    assertThat(own.isClosed()).isFalse();
  }

  private static void awaitMetrics(RosterNode node, String... lines) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(scrape(node).lines()).contains(lines));
  }

  private static String scrape(RosterNode node) throws IOException {
    return AdminRequests.get(node, "/metrics");
  }
}
