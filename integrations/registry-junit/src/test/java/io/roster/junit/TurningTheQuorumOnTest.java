package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Registration.Registered;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.SimFolder;
import io.roster.net.membership.MemberEvent;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.names.NameEvent;
import io.roster.node.names.NamesOptions;
import io.roster.node.quorum.internal.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the node {@code last} lacks the option, so the import begins when it is gone. */
@Timeout(180)
class TurningTheQuorumOnTest {
  private static final List<String> VOTERS = List.of("a", "b", "c");
  private static final Duration LONG = Duration.ofMinutes(30);

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(
          List.of(withVoters("a"), withVoters("b"), withVoters("c"), plain("last")),
          TestStore.of(RosterCluster.DATABASE));

  @Test
  void a_watch_a_lock_and_a_wait_notice_nothing() {
    String holder = open("a");
    var grant = (Granted) lock("a", holder, "job");
    var wait = service("b").submit(new Acquire(open("b"), "job", true, Map.of(), 60_000, 0));
    Pid owner = own("b", "n");
    var held = cluster.node("c").locks().tryLock("local").orElseThrow();
    cluster.settle();
    var events = new CopyOnWriteArrayList<NameEvent>();
    var _ = cluster.node("a").names().watch("n", events::add);
    cluster.settle();
    events.clear();

    cluster.kill("last");

    assertThat(service("a").directory().currentName("n")).isPresent();
    assertThat(events).isEmpty();
    assertThat(held.isHeld()).isTrue();
    assertThat(lock("a", holder, "local")).isInstanceOf(Taken.class);
    assertThat(wait).isNotDone();
    assertThat(ask("c", new Release(holder, "job", true, 0))).isEqualTo(new Done());
    assertThat(((Granted) wait.join()).token()).isGreaterThan(grant.token());
    cluster.node("b").system().exit(owner, ExitReason.killed());
    cluster.settle();
    var _ = own("a", "n");
  }

  @Test
  void the_lease_of_a_crashed_node_is_imported_and_outlasts_a_power_cut() {
    String holder = open("last");
    var grants = IntStream.range(0, 70).mapToObj(i -> lock("last", holder, "job" + i)).toList();

    cluster.kill("last");
    cluster.restartAll(() -> cluster.disks.values().forEach(it -> it.powerCut(new Random(1))));

    assertThat(ask("b", new Renew(holder))).isEqualTo(new Done());
    assertThat(IntStream.range(0, 70).mapToObj(i -> lock("b", holder, "job" + i)))
        .hasOnlyElementsOfType(Granted.class)
        .isEqualTo(grants);
  }

  @ParameterizedTest
  @ValueSource(strings = {"continues", "crashes", "is cut off", "is declared dead"})
  void nothing_is_granted_until_a_stalled_node_has_imported_or_is_gone(String fate) {
    String holder = open("c");
    var grant = (Granted) lock("c", holder, "job");
    String rival = open("a");
    Pid owner = own("a", "released");
    TestNode c = cluster.find("c");

    TestNode a = cluster.find("a");
    // Unlike in a pause, it keeps its links.
    a.inbox.execute(c.inbox::hold);
    a.view.subscribe(
        event -> {
          if (event instanceof MemberEvent.Down
              && event.member().id().name().value().equals("last")) {
            a.inbox.execute(() -> c.state = TestNode.State.PAUSED);
          }
        });
    cluster.kill("last");
    cluster.node("a").names().unregisterAsync(new ProcessName("released"), owner);
    var attempt = service("a").submit(new Acquire(rival, "job", true, Map.of(), 0, 0));
    cluster.settle();
    assertThat(((Failed) attempt.join()).detail())
        .endsWith("moving to the voters' log, and waits for [c]");
    switch (fate) {
      case "crashes" -> cluster.kill("c");
      case "is cut off" -> {
        cluster.split("c");
        cluster.resume("c");
      }
      case "is declared dead" -> {} // by the heal, which updates the members
      default -> cluster.resume("c");
    }
    cluster.heal();

    for (RosterNode node : cluster.nodes()) {
      String name = node.id().name().value();
      assertThat(node.names().whereis("released")).isEmpty();
      assertThat(lock(name, rival, "job")).isInstanceOf(Taken.class);
      assertThat(lock(name, holder, "job")).isEqualTo(grant);
    }
  }

  @Test
  void a_node_that_was_cut_off_imports_late_and_loses_its_conflicts() throws InterruptedException {
    String moved = open("last");
    String stayed = open("last");
    assertThat(lock("last", moved, "released")).isInstanceOf(Granted.class);
    cluster.split("last");
    assertThat(ask("a", new Release(moved, "released", true, 0))).isEqualTo(new Done());
    var grant = (Granted) lock("last", stayed, "apart");
    Pid alone = own("last", "alone");
    var loser = cluster.node("last").system().watchExit(own("last", "both"));
    Pid winner = own("a", "both");

    cluster.heal();

    assertThat(loser.await(LONG)).containsInstanceOf(ExitReason.NameConflict.class);
    for (RosterNode node : cluster.nodes()) {
      assertThat(node.names().whereis("alone")).contains(alone);
      assertThat(node.names().whereis("both")).contains(winner);
    }
    assertThat(lock("last", stayed, "apart")).isEqualTo(new Granted(grant.token(), false));
    assertThat(lock("last", stayed, "released")).isInstanceOf(Granted.class);
    assertThat(Tenure.of(cluster.node("a").system()).status().disagreeing())
        .containsExactly(new NodeName("last"));

    var exit = cluster.node("last").system().watchExit(alone);
    cluster.split("last");
    assertThat(exit.await(LONG)).containsInstanceOf(ExitReason.QuorumLost.class);
  }

  /** With one readable log there is no leader. With none, {@code last} cannot know of a log. */
  @ParameterizedTest
  @CsvSource({"b c, a b d last", "a b c, a b d"})
  void a_node_without_the_option_brings_no_default_mode_back_while_the_voters_restart(
      String unreadable, String asked) {
    cluster.kill("last");
    String holder = open("a");
    var grant = (Granted) lock("a", holder, "job");
    var last = new NodeName("last");
    cluster.disks.remove(last);
    cluster.addNode(plain("last"));
    cluster.addNode(withVoters("d"));
    List<SimFolder> disks =
        Stream.of(unreadable.split(" ")).map(it -> cluster.disks.get(new NodeName(it))).toList();

    cluster.restartAll(
        () -> {
          cluster.disks.remove(last);
          disks.forEach(it -> it.failAfter(0));
        });

    var attempts = new ArrayList<CompletableFuture<Registration>>();
    var renewals = new ArrayList<CompletableFuture<RegistryReply>>();
    for (String name : List.of(asked.split(" "))) {
      RosterNode node = cluster.node(name);
      Pid pid = node.system().spawn(self -> self.receive(Void.class));
      attempts.add(node.names().registerAsync(new ProcessName(name), pid, Map.of()));
      renewals.add(service(name).submit(new Renew(holder)));
    }
    cluster.settle();
    assertThat(attempts).map(CompletableFuture::join).noneMatch(Registered.class::isInstance);
    assertThat(renewals).map(it -> ((Failed) it.join()).problem()).doesNotContain(Problem.ENDED);

    disks.forEach(it -> it.failAfter(Long.MAX_VALUE));
    cluster.settle();
    assertThat(lock("last", open("d"), "job")).isInstanceOf(Taken.class);
    assertThat(lock("last", holder, "job")).isEqualTo(grant);
  }

  @Tag("slow")
  @Test
  void a_node_with_a_log_refuses_to_start_without_the_option_and_keeps_its_log() {
    cluster.kill("last");
    String former = open("a");
    var grant = (Granted) lock("a", former, "job");
    VOTERS.forEach(cluster::kill);

    assertThatThrownBy(() -> cluster.addNode(plain("c"))).hasMessageContaining("--quorum");

    VOTERS.forEach(it -> cluster.addNode(withVoters(it)));
    cluster.settle();
    assertThat(lock("b", former, "job")).isEqualTo(grant);
  }

  @Tag("slow")
  @Test
  void a_full_stop_without_the_logs_turns_it_off_and_it_can_be_turned_on_again() {
    cluster.kill("last");
    String former = open("a");
    VOTERS.forEach(cluster::kill);
    cluster.disks.clear();

    VOTERS.forEach(it -> cluster.addNode(plain(it)));
    cluster.settle();
    String holder = open("a");
    var next = (Granted) lock("a", holder, "job");
    restartEach(TurningTheQuorumOnTest::withVoters);

    assertThat(((Failed) ask("c", new Renew(former))).problem()).isEqualTo(Problem.ENDED);
    assertThat(lock("c", holder, "job")).isEqualTo(next);
  }

  private void restartEach(Function<String, NodeOptions> options) {
    for (String voter : VOTERS) {
      cluster.leave(voter);
      cluster.addNode(options.apply(voter));
    }
  }

  private static NodeOptions plain(String name) {
    return NodeOptions.loopback(name)
        .withNames(NamesOptions.DEFAULT.withRegisterTimeout(Duration.ofMinutes(1)));
  }

  private static NodeOptions withVoters(String name) {
    return plain(name).withQuorum("a", "b", "c");
  }

  private Pid own(String node, String name) {
    Pid pid = cluster.node(node).system().spawn(self -> self.receive(Void.class));
    assertThat(cluster.node(node).names().register(name, pid)).isInstanceOf(Registered.class);
    return pid;
  }

  private RegistryService service(String node) {
    return RegistryService.of(cluster.node(node).system());
  }

  private String open(String node) {
    return ((Opened) service(node).open(LONG.toMillis()).join()).lease();
  }

  private RegistryReply ask(String node, OfLease request) {
    return service(node).submit(request).join();
  }

  private RegistryReply lock(String node, String lease, String name) {
    return ask(node, new Acquire(lease, name, true, Map.of(), 0, 0));
  }
}
