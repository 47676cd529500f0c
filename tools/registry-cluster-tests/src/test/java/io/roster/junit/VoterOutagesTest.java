package io.roster.junit;

import static io.roster.junit.Difference.CONSISTENT_LOOKUPS;
import static io.roster.junit.Difference.FULL_RESTART;
import static io.roster.junit.Difference.LOST_PROCESS_OF_A_LEASE;
import static io.roster.junit.Difference.MOST_NODES_FAIL;
import static io.roster.junit.Difference.READS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Entry;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.CannotKnowException;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.names.claim.Claim;
import io.roster.node.quorum.internal.Tenure;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** What was confirmed stays. The holders use no client, which would give up during an outage. */
@Timeout(180)
class VoterOutagesTest {

  private static final List<String> VOTERS = List.of("a", "b", "c");
  private static final Duration TTL = Duration.ofMinutes(2);
  private static final Map<String, String> LATEST = Map.of("address", "second");

  @AutoClose private final TestCluster cluster;
  private final String holder;

  VoterOutagesTest(Mode mode) {
    cluster = mode.start(TestCluster.optionsOf(3, false));
    holder = open();
  }

  private RegistryService service() {
    return RegistryService.of(cluster.node().system());
  }

  private String open() {
    return ((Opened) service().open(TTL.toMillis()).join()).lease();
  }

  private RegistryReply ask(OfLease request) {
    return service().submit(request).join();
  }

  private RegistryReply put(String lease, String name, Map<String, String> metadata) {
    return ask(new Acquire(lease, name, false, metadata, 0, 0));
  }

  private RegistryReply lock(String lease) {
    return ask(new Acquire(lease, "job", true, Map.of(), 0, 0));
  }

  @ModeTest(
      onlyWithVoters = FULL_RESTART,
      cases = {"leave", "kill", "power cut"})
  void names_locks_metadata_and_ends_survive_a_full_stop(String stop) {
    String closed = open();
    assertThat(
            List.of(
                put(closed, "closed", LATEST),
                put(holder, "released", LATEST),
                put(holder, "web", Map.of()),
                put(holder, "web", LATEST)))
        .hasOnlyElementsOfType(Granted.class);
    assertThat(List.of(ask(new Revoke(closed)), ask(new Release(holder, "released", false, 0))))
        .containsOnly(new Done());
    var grant = (Granted) lock(holder);

    if (stop.equals("power cut")) {
      cluster.restartAll(() -> cluster.disks.values().forEach(it -> it.powerCut(new Random(1))));
    } else {
      VOTERS.forEach(stop.equals("kill") ? cluster::kill : cluster::leave);
      cluster.advance(TTL.multipliedBy(2));
      VOTERS.forEach(cluster::addNode);
    }

    String rival = open();
    assertThat(lock(rival)).isInstanceOf(Taken.class);
    assertThat(ask(new Renew(holder))).isEqualTo(new Done());
    assertThat(lock(holder)).isEqualTo(grant);
    assertThat(ask(new Renew(closed)))
        .isEqualTo(new Failed(Problem.ENDED, "the lease has ended: its holder closed it"));
    assertThat(cluster.node().names().claims())
        .singleElement()
        .extracting(Claim::metadata)
        .isEqualTo(LATEST);
    assertThat(
            cluster
                .node(cluster.nodeOf("web"))
                .system()
                .isAlive(cluster.node().names().whereis("web").orElseThrow()))
        .isTrue();
    ask(new Revoke(holder));
    assertThat(((Granted) lock(rival)).token()).isGreaterThan(grant.token());
  }

  @ModeTest(onlyWithVoters = MOST_NODES_FAIL)
  void a_grant_that_one_voter_missed_survives_the_crash_of_the_others() {
    cluster.split("c");
    var grant = (Granted) lock(holder);
    cluster.kill("a");
    cluster.kill("b");
    cluster.addNode("b");

    assertThat(lock(open())).isInstanceOf(Taken.class);
    assertThat(lock(holder)).isEqualTo(grant);
  }

  @ModeTest(onlyWithVoters = MOST_NODES_FAIL)
  void no_lease_expires_while_the_leader_is_starting() {
    var engines = Lists.transform(cluster.nodes(), it -> Handover.of(it.system()));
    engines.forEach(it -> it.setStarting(true));
    cluster.settle();
    String brief = ((Opened) service().open(5_000).join()).lease();
    cluster.settle();
    assertThat(ask(new Renew(brief))).isEqualTo(new Done());

    engines.forEach(it -> it.setStarting(false));
    cluster.settle();
    assertThat(ask(new Renew(brief))).isInstanceOf(Failed.class);
  }

  @ModeTest(onlyWithVoters = READS_IN_A_SPLIT)
  void a_starting_node_shows_no_former_owner() {
    var events = new ConcurrentLinkedQueue<String>();
    put(holder, "web/gone", LATEST);
    ask(new Release(holder, "web/gone", false, 0));
    put(holder, "web/kept", LATEST);
    cluster.split("a");
    var _ = cluster.addNode("d").names().watchPrefix("web/", it -> events.add(it.name().value()));

    cluster.heal();

    await().atMost(TTL).until(() -> events.contains("web/kept"));
    assertThat(events).containsOnly("web/kept");
  }

  @ModeTest(onlyWithVoters = LOST_PROCESS_OF_A_LEASE)
  @Tag("slow")
  void repeated_elections_keep_no_dead_holder_alive() {
    assertThat(lock(holder)).isInstanceOf(Granted.class);
    // Each step takes at least 12 s.
    for (int i = 0; i < 7; i++) {
      cluster.kill(VOTERS.get(i % 3));
      cluster.addNode(VOTERS.get(i % 3));
    }

    assertThat(lock(open())).isInstanceOf(Granted.class);
  }

  @ModeTest(onlyWithVoters = MOST_NODES_FAIL)
  @Tag("slow")
  void after_the_loss_of_two_disks_known_leases_renew_while_grants_wait() {
    var grant = (Granted) lock(holder);
    for (String voter : List.of("a", "b")) {
      cluster.kill(voter);
      cluster.disks.remove(new NodeName(voter));
    }
    List.of("a", "b").forEach(cluster::addNode);
    cluster.advance(TTL.dividedBy(2));

    assertThat(put(open(), "new", LATEST).toString()).contains("UNAVAILABLE", "founded a new log");
    var refusals =
        Lists.transform(
            cluster.nodes(),
            it -> Handover.of(it.system()).logStatus().orElseThrow().refusal().orElse(""));
    assertThat(refusals).allMatch(it -> it.matches(".* in \\d\\d s .*"));
    assertThat(ask(new Renew(holder))).isInstanceOf(Done.class);
    cluster.advance(TTL.dividedBy(2));
    assertThat(put(open(), "new", LATEST)).isInstanceOf(Granted.class);
    assertThat(lock(holder)).isEqualTo(grant);
    assertThat(refusals).containsOnly("");
  }

  @ModeTest(onlyWithVoters = MOST_NODES_FAIL)
  void a_founding_ends_only_the_lease_of_a_client_whose_grant_it_has_lost() {
    RosterClient client = cluster.client("a");
    Lease early = client.lease(TTL);
    Lease late = client.lease(TTL);
    assertThat(early.lock("early", Duration.ZERO)).isPresent();
    cluster.split("c");
    assertThat(late.lock("late", Duration.ZERO)).isPresent();

    for (String voter : List.of("a", "b")) {
      cluster.kill(voter);
      cluster.disks.remove(new NodeName(voter));
    }
    List.of("a", "b").forEach(cluster::addNode);
    cluster.advance(Duration.ofSeconds(5));

    assertThat(late.ended())
        .succeedsWithin(Duration.ofMinutes(1))
        .asString()
        .contains("lost one of its grants");
    assertThat(early.isAlive()).isTrue();
  }

  @ModeTest(onlyWithVoters = LOST_PROCESS_OF_A_LEASE)
  void a_lease_gets_a_new_process_if_the_stop_of_another_node_ends_its_own() {
    put(holder, "web", LATEST);
    RosterNode node = cluster.node();
    Pid first = node.names().whereis("web").orElseThrow();

    node.system().exit(first, new ExitReason.NodeLeaving(new NodeName("b")));
    cluster.settle();

    assertThat(node.names().whereis("web").orElseThrow()).isNotEqualTo(first);
    assertThat(ask(new Renew(holder))).isEqualTo(new Done());
  }

  @ModeTest(onlyWithVoters = MOST_NODES_FAIL)
  void a_renewal_needs_a_leader_but_no_tenure() {
    var left = Tenure.of(cluster.node("c").system()).leave();
    cluster.settle();
    assertThat(left).isDone();

    assertThat(RegistryService.of(cluster.node("c").system()).submit(new Renew(holder)).join())
        .isEqualTo(new Done());
  }

  @ModeTest(onlyWithVoters = LOST_PROCESS_OF_A_LEASE)
  void the_other_nodes_share_more_leases_of_a_crashed_home_than_they_move_at_once() {
    Stream.generate(() -> service().open(TTL.toMillis()))
        .limit(999)
        .toList()
        .forEach(CompletableFuture::join);

    cluster.kill("a");

    List<Long> shares =
        Lists.transform(cluster.nodes(), it -> RegistryService.of(it.system()).leases().hosted());
    assertThat(shares).allMatch(it -> it > 300);
    assertThat(shares.getFirst() + shares.getLast()).isEqualTo(1_000);
  }

  @ModeTest(onlyWithVoters = CONSISTENT_LOOKUPS)
  void a_current_lookup_sees_a_confirmed_update_or_fails() {
    put(holder, "web", LATEST);
    NameDirectory c = RegistryService.of(cluster.node("c").system()).directory();
    assertThat(c.currentName("web").map(Entry::metadata)).contains(LATEST);
    assertThat(c.currentName("other")).isEmpty();

    // It still holds the quorum, and cannot know that the others have stopped.
    List.of("a", "b").forEach(it -> cluster.find(it).inbox.close());

    assertThatExceptionOfType(CannotKnowException.class).isThrownBy(() -> c.currentName("web"));
  }
}
