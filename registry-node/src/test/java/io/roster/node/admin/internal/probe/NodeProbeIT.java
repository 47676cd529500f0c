package io.roster.node.admin.internal.probe;

import static io.roster.node.common.internal.meters.DeadLetterCount.WORKERS_MAX;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.Lease;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.node.NodeMode;
import io.roster.node.RosterNode;
import io.roster.node.admin.internal.probe.NodeProbe.Owner;
import io.roster.node.cli.internal.launch.ClusterLayout;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    try (var node =
        RosterNode.start(NodeOptions.loopback("a").withStore("memory"), it -> it.worker(MAIL))) {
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

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "VOTERS"})
  void a_lease_has_the_node_of_its_holder_and_one_id_on_any_host(NodeMode mode) throws Exception {
    var patiently = await().atMost(Duration.ofMinutes(1));
    System.setProperty(NodeProbe.PROPERTY, "true");
    try (var a = mode.start(NodeOptions.loopback("a"));
        var b = mode.join(a, NodeOptions.loopback("b"))) {
      Lease own = b.lease(Duration.ofMinutes(5), "scheduler");
      assertThat(own.register("inside", Map.of())).isTrue();
      var opened =
          RegistryService.of(b.system()).open(new Open(300_000, "billing"), "", "10.0.0.5");
      String id = ((Opened) opened.join()).lease();
      RegistryService.of(b.system())
          .submit(new Acquire(id, "outside", false, Map.of(), 0, 0))
          .join();
      Map<String, Owner> before = patiently.until(() -> owners(a), it -> it.size() == 2);
      assertThat(before.get("inside")).returns("b", Owner::node).returns(false, Owner::runsHere);
      assertThat(owners(b).get("inside")).returns(true, Owner::runsHere);
      Owner outside = requireNonNull(before.get("outside"));
      assertThat(outside.place()).isEqualTo("billing at 10.0.0.5");

      b.leave();

      var adopted = new Owner(outside.id(), "", true, "billing at 10.0.0.5");
      patiently.untilAsserted(() -> assertThat(owners(a)).isEqualTo(Map.of("outside", adopted)));
    } finally {
      System.clearProperty(NodeProbe.PROPERTY);
    }
  }

  private static Map<String, Owner> owners(RosterNode node) {
    return ClusterLayout.client(node.adminAddress().getPort())
        .value(NodeProbe.SAMPLE, NodeProbe.Sample.class)
        .changed();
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
