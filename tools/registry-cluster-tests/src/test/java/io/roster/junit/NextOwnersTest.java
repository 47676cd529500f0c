package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static io.roster.junit.Owners.ADDRESS;
import static io.roster.junit.Owners.afterDown;
import static io.roster.junit.Owners.claim;
import static io.roster.junit.Owners.idle;
import static io.roster.junit.Owners.own;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Registration.AlreadyRegistered;
import io.roster.core.naming.Registration.Refused;
import io.roster.core.naming.Registration.Registered;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.Lease;
import io.roster.node.RosterNode;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;

/** How a name or a lock passes from one owner to the next. */
@Timeout(180)
class NextOwnersTest {
  private static final Duration TTL = Duration.ofSeconds(30);
  private static final ProcessName NAME = new ProcessName("n");

  @AutoClose private final TestCluster cluster;
  private final RosterNode a;
  private final RosterNode d;

  NextOwnersTest(Mode mode) {
    cluster = mode.start(4);
    a = cluster.node("a");
    d = cluster.node("d");
  }

  @ModeTest
  void a_transfer_needs_the_present_owner_and_keeps_the_metadata_and_age() {
    Claim first = own(a, "n");
    Pid next = idle(d);

    assertThat(d.names().transfer("free", first.owner(), next)).isInstanceOf(Refused.class);
    assertThat(d.names().transfer("n", first.owner(), next)).isInstanceOf(Registered.class);
    assertThat(a.names().transfer("n", first.owner(), idle(a)))
        .isEqualTo(new AlreadyRegistered(NAME, next));

    assertReplaced(first, next, ADDRESS);
    assertThat(claim(a, "n").since()).isEqualTo(first.since());
  }

  @ModeTest
  void re_register_replaces_the_owner_and_the_metadata() {
    Claim first = own(a, "n");
    Pid next = idle(d);
    var metadata = Map.of("weight", "2");

    assertThat(d.names().reRegister("n", next, metadata)).isInstanceOf(Registered.class);

    assertReplaced(first, next, metadata);
  }

  /** The former owner still runs, and its exit does not release the name. */
  private void assertReplaced(Claim former, Pid owner, Map<String, String> metadata) {
    cluster.settle();
    assertThat(a.system().isAlive(former.owner())).isTrue();
    a.system().exit(former.owner(), ExitReason.killed());
    cluster.settle();
    for (RosterNode node : cluster.nodes()) {
      Claim now = claim(node, "n");
      assertThat(now.owner()).isEqualTo(owner);
      assertThat(now.metadata()).isEqualTo(metadata);
      assertThat(now.epoch()).isGreaterThan(former.epoch());
    }
  }

  @ModeTest(cases = {"a", "b", "d"})
  void a_name_is_free_when_a_monitor_of_its_owner_fires(String watcher) {
    RosterNode node = cluster.node(watcher);
    Pid owner = own(a, "n").owner();
    var found = new CompletableFuture<Optional<Pid>>();
    a.system().whenExited(owner, _ -> found.complete(a.names().whereis("n")));
    var successor = registerAfterDown(node, owner);
    cluster.settle();

    a.system().exit(owner, ExitReason.killed());

    assertThat(found).succeedsWithin(TIMEOUT).isNotEqualTo(Optional.of(owner));
    assertThat(successor).succeedsWithin(TIMEOUT).isInstanceOf(Registered.class);
  }

  @ModeTest(
      onlyWithVoters = GRANTS_IN_A_SPLIT,
      cases = {"c", "d"})
  void rivals_and_clients_wait_until_the_owners_of_a_cut_off_node_have_ended(String cutOff)
      throws InterruptedException {
    RosterNode node = cluster.node(cutOff);
    Pid owner = own(node, "n").owner();
    assertThat(node.names().register("watched", owner)).isInstanceOf(Registered.class);
    var rival = registerAfterDown(a, owner);
    var ranAtGrant = rival.thenApply(_ -> node.system().isAlive(owner));
    cluster.settle();
    var ranWhenGone = new CompletableFuture<Boolean>();
    var copy =
        cluster
            .client("a")
            .follow(
                "watched",
                names -> {
                  if (names.get("watched").isEmpty()) {
                    ranWhenGone.complete(node.system().isAlive(owner));
                  }
                });
    assertThat(copy.awaitCurrent(TIMEOUT)).isTrue();

    cluster.split(cutOff);

    assertThat(rival).succeedsWithin(TIMEOUT).isInstanceOf(Registered.class);
    assertThat(ranAtGrant).succeedsWithin(TIMEOUT).isEqualTo(false);
    assertThat(ranWhenGone).succeedsWithin(TIMEOUT).isEqualTo(false);
  }

  private static CompletableFuture<Registration> registerAfterDown(RosterNode node, Pid owner) {
    Pid next = idle(node);
    return afterDown(node, owner)
        .thenCompose(_ -> node.names().registerAsync(NAME, next, Map.of()));
  }

  @ModeTest
  void tokens_grow_through_the_crash_of_each_voter_and_of_all_nodes() {
    var epochs = new ArrayList<Long>();
    var tokens = new ArrayList<Long>();
    for (String voter : List.of("a", "b", "c")) {
      epochs.add(own(cluster.node(voter), "n").epoch());
      tokens.add(cluster.node(voter).locks().tryLock("job").orElseThrow().token());
      cluster.kill(voter);
      cluster.addNode(voter);
    }

    cluster.restartAll();

    epochs.add(own(cluster.node(), "n").epoch());
    tokens.add(cluster.client().lease(TTL).lock("job", Duration.ZERO).orElseThrow());
    assertThat(epochs).isSorted().doesNotHaveDuplicates();
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @ModeTest
  void owners_outlast_an_advance_of_the_test_clock_but_not_a_restart_of_all_nodes() {
    Claim owned = own(d, "n");
    Lease lease = cluster.client().lease(TTL);
    assertThat(lease.register("web", ADDRESS)).isTrue();

    cluster.advance(TTL.multipliedBy(3));

    assertThat(claim(a, "n")).isEqualTo(owned);
    assertThat(lease.isAlive()).isTrue();

    cluster.restartAll();

    assertThat(cluster.client().names("")).isEmpty();
    assertThat(lease.ended()).succeedsWithin(TIMEOUT);
  }
}
