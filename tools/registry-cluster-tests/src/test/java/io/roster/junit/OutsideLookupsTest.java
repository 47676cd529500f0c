package io.roster.junit;

import static io.roster.junit.Difference.NAMES_OF_A_FAILED_NODE;
import static io.roster.junit.Difference.READS_IN_A_SPLIT;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.MemberState;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.leases.internal.CannotKnowException;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.NameFeed;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.quorum.internal.Tenure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** A node that cannot know does not tell programs outside the cluster that a name is gone. */
class OutsideLookupsTest {
  private final TestCluster cluster;

  OutsideLookupsTest(Mode mode) {
    cluster = mode.start(3);
  }

  @BeforeEach
  void register() {
    var node = cluster.node("b");
    node.names().register("svc", node.system().spawn(self -> self.receive()));
    cluster.settle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest(onlyWithVoters = READS_IN_A_SPLIT)
  void a_cut_off_node_ends_its_watches_and_refuses_until_it_has_the_names_again() throws Exception {
    try (NameFeed feed = watch("a")) {
      cluster.split("a");
      assertUnavailable(feed.next(TIMEOUT));
    }
    NameDirectory a = on("a");
    List<Runnable> questions =
        List.of(
            () -> a.name("svc"),
            () -> a.names("", NameDirectory.ALL, "", 1),
            () -> a.groups.all("group"));
    questions.forEach(
        it -> assertThatExceptionOfType(CannotKnowException.class).isThrownBy(it::run));
    assertThat(a.whereis(new ProcessName("svc"), Duration.ofSeconds(5))).isCompletedExceptionally();
    try (NameFeed feed = a.watch("", NameDirectory.ALL)) {
      assertUnavailable(feed.next(TIMEOUT));
    }

    cluster.heal();

    await().atMost(TIMEOUT).ignoreExceptions().until(() -> a.name("other").isEmpty());
    assertThat(a.name("svc")).isPresent();
  }

  @ModeTest(onlyWithVoters = READS_IN_A_SPLIT)
  void a_watch_does_not_outlast_a_pause_in_which_its_node_lost_the_quorum() throws Exception {
    try (NameFeed feed = watch("a")) {
      cluster.pause("a");
      cluster.resume("a");
      assertUnavailable(feed.next(TIMEOUT));
    }
  }

  @ModeTest(onlyWithVoters = NAMES_OF_A_FAILED_NODE)
  void the_names_of_a_node_that_may_hold_the_quorum_are_not_gone_because_gossip_says_so()
      throws Exception {
    try (NameFeed feed = watch("a")) {
      cluster.find("a").view.lose(new NodeName("b"), MemberState.DEAD);
      await().atMost(TIMEOUT).until(() -> cluster.node("a").names().whereis("svc").isEmpty());

      // Node b keeps its quorum lease, so the doubt lasts until the watch ends or b is back.
      var lookup = on("a").whereis(new ProcessName("svc"), Duration.ofSeconds(5));
      while (feed.next(TIMEOUT) instanceof Changes changes && changes.registered().isEmpty()) {
        assertThat(changes.unregistered()).isEmpty();
      }
      assertThat(lookup.handle((owner, _) -> Optional.empty().equals(owner)).get()).isFalse();
    }
  }

  @ModeTest(onlyWithVoters = NAMES_OF_A_FAILED_NODE)
  void other_reads_go_on_while_the_names_of_a_node_are_in_doubt() throws Exception {
    var node = cluster.node("a");
    var free = new ProcessName("free");
    try (NameFeed feed = watch("a")) {
      var owner = node.system().spawn(self -> self.receive());
      node.names().register("own", owner);
      assertThat(((Changes) feed.next(TIMEOUT)).registered()).hasSize(1);
      cluster.find("a").view.lose(new NodeName("b"), MemberState.DEAD);
      await().atMost(TIMEOUT).until(() -> node.names().whereis("svc").isEmpty());

      assertThat(on("a").names("o", NameDirectory.ALL, "", 9)).hasSize(1);
      assertThat(on("a").name("free")).isEmpty();
      assertThat(on("a").groups.all("group")).isEmpty();
      await()
          .atMost(TIMEOUT)
          .until(
              () -> on("a").recipient(free, Optional.empty(), TIMEOUT).get(),
              CallResult.failed(new CallFailure.NoSuchName(free))::equals);
      node.system().exit(owner, ExitReason.killed());
      await().atMost(TIMEOUT).until(() -> node.names().whereis("own").isEmpty());
      await()
          .atMost(TIMEOUT)
          .until(() -> ((Changes) feed.next(TIMEOUT)).unregistered(), List.of("own")::equals);
    }
  }

  @ModeTest(onlyWithVoters = NAMES_OF_A_FAILED_NODE)
  @Tag("slow")
  void a_group_loses_the_members_of_a_crashed_node_only_with_its_tenure() {
    var b = cluster.node("b");
    var id = b.system().node();
    b.groups().join("group", b.system().spawn(self -> self.receive()));
    await().atMost(TIMEOUT).until(() -> on("a").groups.all("group").size() == 1);
    var a = cluster.node("a");
    NameDirectory directory = on("a");
    var quorum = Tenure.of(a.system());
    await().atMost(TIMEOUT).until(() -> quorum.mayHold(id));

    var kill = CompletableFuture.runAsync(() -> cluster.kill("b"));
    await().atMost(TIMEOUT).until(() -> !a.names().hasClaimsOf(id));
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> directory.groups.all("group").isEmpty());

    assertThat(quorum.mayHold(id)).isFalse();
    kill.join();
  }

  @ModeTest
  void the_majority_reports_the_names_of_a_crashed_node_as_gone() throws Exception {
    try (NameFeed feed = watch("a")) {
      cluster.kill("b");

      assertThat(feed.next(TIMEOUT)).isEqualTo(new Changes(List.of(), List.of("svc"), true));
      assertThat(on("a").name("svc")).isEmpty();
    }
  }

  private NameDirectory on(String node) {
    return RegistryService.of(cluster.node(node).system()).directory();
  }

  private NameFeed watch(String node) throws InterruptedException {
    NameFeed feed = on(node).watch("", NameDirectory.ALL);
    assertThat(((Changes) feed.next(TIMEOUT)).registered()).hasSize(1);
    return feed;
  }

  private static void assertUnavailable(RegistryReply reply) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Failed.class, failed -> assertThat(failed.problem()).isEqualTo(Problem.UNAVAILABLE));
  }
}
