package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.Announcement;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Election;
import io.roster.net.client.Lease;
import io.roster.net.client.LiveNames;
import io.roster.net.client.NameEntry;
import io.roster.node.RosterNode;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.turns.LineHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Announcements, elections and live copies on nodes, and the examples of their guide. */
@Timeout(120)
class ClusterRegistryTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  @AutoClose private final TestCluster cluster;

  private final RosterNode a;
  private final RosterNode b;
  private final ClusterRegistry registry;
  private final BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();

  ClusterRegistryTest(Mode mode) {
    cluster = mode.start(3);
    a = cluster.node("a");
    b = cluster.node("b");
    registry = a;
  }

  @ModeTest
  void an_announcement_returns_after_a_loss_with_its_latest_metadata() throws Exception {
    // @start region=announce
    Announcement billing = registry.announce("services/billing/1", Map.of("address", "web-7:80"));
    // @end
    assertThat(billing.awaitRegistered(WAIT)).isTrue();
    var first = a.names("").getFirst().owner();
    billing.update(Map.of("host", "other"));
    assertThat(billing.awaitRegistered(WAIT)).isTrue();
    until(
        () ->
            b.names("")
                .equals(
                    List.of(new NameEntry("services/billing/1", first, Map.of("host", "other")))));

    a.system().exit(first, ExitReason.killed());
    cluster.advance(Duration.ofSeconds(1));

    until(() -> b.names("").stream().anyMatch(it -> !it.owner().equals(first)));
    assertThat(b.names("").getFirst().metadata()).isEqualTo(Map.of("host", "other"));
  }

  @ModeTest
  void an_announcement_waits_for_its_predecessor() throws Exception {
    var first = a.announce("x", Map.of());
    assertThat(first.awaitRegistered(WAIT)).isTrue();
    var second = b.announce("x", Map.of("version", "1"));
    assertThat(second.awaitRegistered(Duration.ofMillis(50))).isFalse();

    first.close();

    assertThat(second.awaitRegistered(WAIT)).isTrue();
    assertThat(first.isRegistered()).isFalse();
    assertThat(b.names("x").getFirst().metadata()).containsKey("version");
  }

  @ModeTest
  @Tag("slow") // the warning comes after seconds of real time
  void an_announcement_warns_if_another_owner_keeps_its_name() {
    var log = (Logger) LoggerFactory.getLogger(Announcement.class);
    var lines = new ListAppender<ILoggingEvent>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
    assertThat(a.lease(WAIT).register("x", Map.of())).isTrue();

    try (var _ = a.announce("x", Map.of(), Duration.ofSeconds(1))) {
      until(() -> !lines.list.isEmpty());
    } finally {
      log.detachAppender(lines);
    }

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("announcement x keeps waiting: the name has another owner");
  }

  @ModeTest
  void the_next_candidate_leads_with_a_higher_token_and_others_see_it() throws Exception {
    Election election =
        registry.elect("leader", Map.of("host", "10.0.0.7"), token -> sendInvoices(token));
    long first = tokens.take();
    Election next = b.elect("leader", Map.of("host", "b"), this::sendInvoices);
    LiveNames leaders = b.follow("leader");
    until(() -> host(leaders).equals(Optional.of("10.0.0.7")));
    assertThat(b.lease(WAIT).lock("leader", Duration.ZERO)).isEmpty();
    assertThat(next.isLeader()).isFalse();

    election.close();

    until(() -> !tokens.isEmpty() && host(leaders).equals(Optional.of("b")));
    assertThat(tokens.take()).isGreaterThan(first);
  }

  @ModeTest
  @Tag("slow") // a stall of a second would skip a candidate
  void candidates_lead_in_the_order_of_their_arrival_without_one_that_has_closed()
      throws Exception {
    var lock = new ProcessName(Claim.LOCK_PREFIX + "leader");
    var candidates = new ArrayList<Election>();
    for (RosterNode node : List.of(a, b, b, a, b, a, a)) {
      int waiting = candidates.size();
      candidates.add(node.elect("leader", Map.of(), Duration.ofHours(1), this::sendInvoices));
      untilAtOneTime(
          () ->
              !tokens.isEmpty()
                  && Stream.of(a, b)
                      .allMatch(it -> LineHost.of(it.system()).table.count(lock) == waiting));
    }
    candidates.remove(2).close();

    for (Election next : candidates) {
      untilAtOneTime(() -> candidates.stream().anyMatch(Election::isLeader));
      assertThat(next.isLeader()).isTrue();
      next.close();
    }
  }

  @ModeTest
  void a_leader_that_throws_gets_a_new_term_and_can_close_its_own_election() throws Exception {
    var election = new CompletableFuture<Election>();
    election.complete(
        a.elect(
            "leader",
            Map.of(),
            token -> {
              tokens.add(token);
              if (tokens.size() == 1) {
                throw new AssertionError("on purpose");
              }
              election.get().close();
            }));

    until(() -> tokens.size() == 2 && a.locks().list().isEmpty());

    assertThat(tokens.take()).isLessThan(tokens.take());
  }

  @ModeTest
  void a_leaving_node_releases_announcements_and_elections_but_lets_other_locks_expire()
      throws Exception {
    assertThat(a.announce("x", Map.of()).awaitRegistered(WAIT)).isTrue();
    var _ = a.elect("leader", Map.of(), this::sendInvoices);
    tokens.take();
    Lease lease = a.lease(Duration.ofHours(1));
    assertThat(lease.lock("job", Duration.ZERO)).isPresent();

    cluster.leave("a");

    assertThat(b.names("")).isEmpty();
    assertThat(lease.ended().get()).contains("the node has stopped");
    assertThat(b.lease(WAIT).lock("job", Duration.ZERO)).isEmpty();
    assertThatIllegalStateException().isThrownBy(() -> a.announce("y", Map.of()));
  }

  @ModeTest
  void a_leader_outlasts_a_jump_of_the_test_clock_but_not_its_node() throws Exception {
    Election first = a.elect("leader", Map.of(), this::sendInvoices);
    tokens.take();
    Election second = b.elect("leader", Map.of(), this::sendInvoices);
    cluster.advance(Duration.ofMinutes(2));
    assertThat(first.isLeader()).isTrue();

    cluster.kill("a");
    assertThat(first.isLeader()).isFalse();
    assertThat(tokens).isEmpty();
    cluster.advance(Duration.ofMinutes(1));

    until(second::isLeader);
  }

  @ModeTest
  void a_copy_follows_its_prefix_even_while_its_listener_blocks() throws Exception {
    LiveNames billing = registry.follow("services/billing/");
    var seen = new SynchronousQueue<Integer>();
    LiveNames all =
        a.follow("", names -> Uninterruptibles.putUninterruptibly(seen, names.entries().size()));
    assertThat(seen.take()).isZero();
    Lease lease = b.lease(WAIT);

    List.of("other", "services/billing/2", "services/billing/1")
        .forEach(name -> lease.register(name, Map.of()));

    until(() -> all.entries().size() == 3 && billing.entries().size() == 2);
    assertThat(billing.entries()).map(NameEntry::name).isSorted();
    lease.close();
    until(() -> seen.take() == 0);
    all.close();
    seen.poll();
    assertThat(all.isCurrent()).isFalse();
  }

  @ModeTest
  void bad_input_is_refused_at_once_and_the_limits_are_those_of_the_nodes() throws Exception {
    List<ThrowingCallable> uses =
        List.of(
            () -> a.announce("$x", Map.of()),
            () -> a.announce("x", Map.of("fence", "1")),
            () -> a.announce("x", Map.of("k", "v".repeat(1024))),
            () -> a.announce("x", Map.of(), Duration.ofDays(1)),
            () -> a.elect("x".repeat(250), Map.of(), _ -> {}),
            () -> a.elect("x", Map.of(), Duration.ofSeconds(1), _ -> {}),
            () -> a.lease(WAIT, "two\nlines"),
            () -> a.follow("$lock/"));

    uses.forEach(use -> assertThatIllegalArgumentException().isThrownBy(use));
    until(a.elect("x".repeat(249), Map.of("k", "v".repeat(1023)), this::sendInvoices)::isLeader);
  }

  private void sendInvoices(long token) throws InterruptedException {
    tokens.add(token);
    new CountDownLatch(1).await();
  }

  private static Optional<String> host(LiveNames leaders) {
    return leaders.get("leader").map(entry -> entry.metadata().get("host"));
  }

  private static void untilAtOneTime(Callable<Boolean> condition) {
    await().atMost(WAIT).pollInterval(Duration.ofMillis(5)).until(condition);
  }

  /** Moves the clock meanwhile, on which requests are repeated. */
  private void until(Callable<Boolean> condition) {
    await()
        .atMost(WAIT)
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              cluster.advance(Duration.ofMillis(20));
              return condition.call();
            });
  }
}
