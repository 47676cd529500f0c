package io.roster.node.admin.internal.probe;

import static io.roster.node.common.internal.meters.DeadLetterCount.WORKERS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.launch.ClusterLayout;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeProbeIT {
  private static final WorkerType<Long, Mail, String> MAIL =
      WorkerType.perId("mail", Mailer.class, Mailer::new).withRetries(1, Duration.ofMillis(100));

  public sealed interface Mail {}

  public record Send(String to, ReplyTo<Long> reply) implements Mail {}

  public record Poison() implements Mail {}

  record Mailer(WorkerContext context) implements Worker<Long, Mail> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Mail mail, Long sent) {
      if (!(mail instanceof Send send)) {
        throw new IllegalStateException("poison");
      }
      context.send(MAIL, send.to(), new Poison());
      send.reply().reply(sent);
      return Next.proceed(sent + 1);
    }
  }

  @Test
  void a_page_of_earlier_dead_letters_is_omitted_and_hides_no_new_one() throws Exception {
    var patiently = await().atMost(Duration.ofMinutes(1));
    System.setProperty(NodeProbe.PROPERTY, "true");
    try (var node = RosterNode.start(NodeOptions.loopback("a"), it -> it.worker(MAIL))) {
      for (int i = 0; i < WORKERS_MAX; i++) {
        poison(node, "earlier" + i);
      }
      patiently.until(() -> deadLetters(node, 0).size() == WORKERS_MAX);
      long sinceMs = System.currentTimeMillis() + 1;
      patiently.until(() -> System.currentTimeMillis() >= sinceMs);

      poison(node, "new");

      assertThat(patiently.until(() -> deadLetters(node, sinceMs), it -> !it.isEmpty()))
          .containsExactly("mail/new (java.lang.IllegalStateException: poison)");
    } finally {
      System.clearProperty(NodeProbe.PROPERTY);
    }
  }

  private static void poison(RosterNode node, String id) {
    var _ = node.worker(MAIL, "to-" + id).<Long>call(reply -> new Send(id, reply));
  }

  private static List<String> deadLetters(RosterNode node, long sinceMs) {
    return ClusterLayout.client(node.adminAddress().getPort())
        .value(NodeProbe.STORED + "?since=" + sinceMs, NodeProbe.Stored.class)
        .deadLetters();
  }
}
