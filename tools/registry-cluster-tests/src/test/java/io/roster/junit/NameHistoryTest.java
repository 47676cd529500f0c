package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static io.roster.junit.Difference.LOST_NAME_OF_A_LEASE;
import static io.roster.junit.Owners.idle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.PlainProcess;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.net.client.Lease;
import io.roster.node.RosterNode;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.HistoryReport.Owner;
import io.roster.node.names.internal.history.NameHistory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;

/** The reasons that the nodes remember together, with and without voters. */
@Timeout(180)
class NameHistoryTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofSeconds(30);

  private static Pid own(RosterNode node, String name) {
    Pid pid = idle(node);
    assertThat(node.names().register(name, pid)).isInstanceOf(Registration.Registered.class);
    return pid;
  }

  private static void supervise(RosterNode node, String name) {
    var _ =
        node.system()
            .start(DynamicSupervisor.create())
            .startChild(
                ChildSpec.of(name, () -> PlainProcess.of(self -> self.receive(Void.class)))
                    .named(node.names().via(name)));
  }

  private static List<Owner> owners(List<RosterNode> nodes, String name) {
    var recalled = nodes.stream().map(it -> NameHistory.of(it.system()).recall(List.of(name)));
    return HistoryReport.of(recalled.toList(), List.of()).owners();
  }

  private static void expect(List<RosterNode> nodes, String name, String... patterns) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(
                        owners(nodes, name).stream()
                            .map(it -> it.node() + " " + it.explanation())
                            .collect(Collectors.joining("\n")))
                    .matches(String.join("\n", patterns)));
  }

  @ModeTest
  void each_process_has_the_reason_of_its_end(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      RosterNode b = cluster.node("b");
      a.system().exit(own(a, "one"), new ExitReason.Crashed("disk\n\033full" + "!".repeat(9_999)));
      cluster.settle();
      assertThat(b.names().unregister("one", own(b, "one"))).isTrue();
      cluster.settle();
      Pid first = own(a, "one");
      cluster.settle();
      var _ = b.names().transfer("one", first, idle(b));
      cluster.settle();
      var _ = b.names().reRegister("one", idle(cluster.node("c")));
      var _ =
          a.system()
              .spawn(
                  _ -> {
                    var _ = a.locks().lock("job", TIMEOUT);
                    throw new IllegalStateException("no paper");
                  });
      expect(cluster.nodes(), "$lock/job", "a exited with Crashed: .*no paper");
      cluster.settle();
      cluster.kill("c");

      expect(
          cluster.nodes(),
          "one",
          "a exited with Crashed: disk full!{200,300}…",
          "b released",
          "a transferred to .* on b",
          "b taken over by .* on c",
          "c its node became unreachable");
      List<Owner> owners = owners(cluster.nodes(), "one");
      assertThat(owners.get(3).fromMs()).isEqualTo(owners.get(2).untilMs());
    }
  }

  @ModeTest
  void the_last_of_many_names_of_a_process_has_the_reason_of_its_exit(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      Pid owner = idle(a);
      var claims = new HashMap<ProcessName, Pid>();
      IntStream.rangeClosed(1_000, 2_500).forEach(i -> claims.put(new ProcessName("n" + i), owner));
      var _ = a.names().registerAll(claims);

      a.system().exit(owner, new ExitReason.Crashed("no paper"));

      expect(cluster.nodes(), "n2500", "a exited with Crashed: no paper");
    }
  }

  @ModeTest
  void a_lease_stays_one_owner_with_one_token_when_it_moves(Mode mode) {
    try (var cluster = mode.start(3)) {
      Lease lease = cluster.client("a").lease(TTL, "billing");
      long token = lease.lock("job", Duration.ZERO).orElseThrow();
      assertThat(lease.register("web", Map.of())).isTrue();
      cluster.settle();
      cluster.leave(cluster.nodeOf("web"));
      cluster.advance(TTL);
      expect(cluster.nodes(), "web", ". still the owner");

      lease.unregister("web");
      cluster.settle();
      lease.close();

      expect(cluster.nodes(), "web", ". released");
      expect(cluster.nodes(), "$lock/job", ". released with its lease: its holder closed it");
      assertThat(owners(cluster.nodes(), "$lock/job"))
          .singleElement()
          .returns(token, Owner::token)
          .returns("lease billing", Owner::owner);
    }
  }

  @ModeTest
  void a_lease_that_dies_with_its_node_has_expired(Mode mode) {
    try (var cluster = mode.start(3)) {
      assertThat(cluster.node("a").lease(TTL, "web").register("web", Map.of())).isTrue();
      cluster.settle();
      cluster.kill("a");
      cluster.advance(TTL.multipliedBy(3));

      expect(cluster.nodes(), "web", ". its lease expired: .*");
    }
  }

  @ModeTest
  void a_lease_ends_when_a_node_unregisters_its_name(Mode mode) {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      Lease lease = a.lease(TTL, "web");
      assertThat(lease.register("web", Map.of())).isTrue();
      cluster.settle();
      assertThat(a.names().unregister("web", a.names().whereis("web").orElseThrow())).isTrue();

      expect(
          cluster.nodes(),
          "web",
          mode.hasVoters(LOST_NAME_OF_A_LEASE) ? "a released" : "a its lease ended: it lost web");
      cluster.settle();
      assertThat(lease.ended()).succeedsWithin(TIMEOUT).asString().contains("lost web");
    }
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void a_conflict_names_its_winner_which_was_only_unreachable(Mode mode) {
    try (var cluster = mode.start(3)) {
      Pid winner = own(cluster.node("a"), "one");
      cluster.settle();
      cluster.split("a");
      supervise(cluster.node("b"), "one");
      expect(List.of(cluster.node("b")), "one", "a .* unreachable", "b still the owner");
      cluster.heal();

      expect(
          cluster.nodes(),
          "one",
          "a still the owner; it was unreachable from b, c",
          "b NameConflict: lost to " + winner + " on a; .*standingBy.*");
    }
  }

  @ModeTest(onlyWithVoters = GRANTS_IN_A_SPLIT)
  void a_lost_quorum_logs_only_the_first_names(Mode mode) {
    try (var cluster = mode.start(3);
        var log = new NodeLog()) {
      for (int i = 0; i < 30; i++) {
        var _ = own(cluster.node("a"), "many/" + i);
      }
      cluster.split("a");
      cluster.heal();

      expect(cluster.nodes(), "many/1", "a QuorumLost: its node lost the quorum");
      await().atMost(TIMEOUT).until(() -> !log.linesWith("more than 20 were lost").isEmpty());
      assertThat(log.linesWith("lost it with the quorum"))
          .hasSize(20)
          .anyMatch(it -> it.startsWith("name many/"));
    }
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void a_worker_that_ran_on_both_sides_is_merged(Mode mode) {
    var words = new Scripted();
    var type = words.perId.withMerge((ours, _) -> ours);
    try (var cluster = mode.start(2, type)) {
      words.write(cluster.worker(type, "1"), "before");
      cluster.split("a");
      cluster.nodes().forEach(node -> words.write(node.worker(type, "1"), node.id().toString()));
      cluster.heal();

      expect(cluster.nodes(), type.nameOf("1").value(), "(?s).*was merged.*");
    }
  }
}
