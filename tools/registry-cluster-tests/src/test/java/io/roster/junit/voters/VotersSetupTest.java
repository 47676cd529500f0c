package io.roster.junit.voters;

import static io.roster.junit.Owners.ADDRESS;
import static io.roster.junit.Owners.claim;
import static io.roster.junit.Owners.idle;
import static io.roster.junit.Owners.own;
import static io.roster.junit.voters.Voters.TIMEOUT;
import static io.roster.junit.voters.Voters.TTL;
import static io.roster.junit.voters.Voters.VOTERS;
import static io.roster.junit.voters.Voters.options;
import static io.roster.junit.voters.Voters.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.naming.Registration.AlreadyRegistered;
import io.roster.core.naming.Registration.Refused;
import io.roster.junit.TestCluster;
import io.roster.net.client.Lease;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.locks.LockResult;
import io.roster.node.names.NamesOptions;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways to set up the voters, and to change them in a running cluster. */
@Timeout(180)
class VotersSetupTest {

  /** A lease with a name and a lock. */
  private record Holder(Lease lease, long token) {
    static Holder in(TestCluster cluster) {
      Lease lease = cluster.client().lease(Duration.ofMinutes(2));
      assertThat(lease.register("web", ADDRESS)).isTrue();
      return new Holder(lease, lease.lock("job", Duration.ZERO).orElseThrow());
    }

    void assertKept(RosterNode node) {
      assertThat(lease.lock("job", Duration.ZERO)).hasValue(token);
      assertThat(claim(node, "web").metadata()).isEqualTo(ADDRESS);
      assertThat(node.locks().tryLock("job")).isInstanceOf(LockResult.Busy.class);
    }
  }

  @Test
  void a_rolling_restart_turns_the_quorum_on_and_keeps_names_leases_and_tokens() {
    try (var cluster = TestCluster.start(3)) {
      var holder = Holder.in(cluster);

      restart(cluster, "a", VOTERS);
      assertThat(cluster.node("a").quorum().isHeld()).isFalse();
      restart(cluster, "b", VOTERS);
      Claim owned = own(cluster.node("b"), "n");
      restart(cluster, "c", VOTERS);

      RosterNode c = cluster.node("c");
      assertThat(claim(c, "n")).isEqualTo(owned);
      holder.assertKept(c);
      holder.lease().unlock("job");
      assertThat(c.locks().tryLock("job").orElseThrow().token()).isGreaterThan(holder.token());
      cluster.split("c");
      assertRefuses(c);
    }
  }

  @Test
  void a_later_node_without_the_option_shares_the_names_of_the_voters() {
    try (var cluster = start()) {
      RosterNode a = cluster.node("a");
      var _ = own(a, "early");

      RosterNode d = cluster.addNode(options("d", List.of()));
      var _ = own(d, "late");

      assertThat(d.names().register("early", idle(d))).isInstanceOf(AlreadyRegistered.class);
      assertThat(a.names().register("late", idle(a))).isInstanceOf(AlreadyRegistered.class);
    }
  }

  @Test
  void rolling_restarts_add_a_voter_and_remove_another_while_a_lease_keeps_its_lock() {
    try (var cluster = start("d")) {
      var holder = Holder.in(cluster);
      var all = List.of("a", "b", "c", "d");

      for (var voters : List.of(all, List.of("b", "c", "d"))) {
        for (String node : all) {
          restart(cluster, node, voters);
          holder.assertKept(cluster.node(node));
        }
      }
      // The majority of the first voters is now a minority.
      cluster.split("a", "b");

      assertRefuses(cluster.node("a"));
      holder.assertKept(cluster.node("d"));
      var _ = own(cluster.node("d"), "n");
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"a ab abc", "abc ab a", "ab b"})
  void rolling_restarts_change_the_number_of_voters_and_keep_a_lease(
      String steps, @TempDir Path folder) {
    List<List<String>> all = Stream.of(steps.split(" ")).map(it -> List.of(it.split(""))).toList();
    try (var cluster =
        TestCluster.start(
            VOTERS.stream()
                .map(
                    it ->
                        options(it, all.getFirst())
                            .withStore("jdbc:sqlite:" + folder.resolve("db"))
                            .withStoreShards(64)
                            .withStoreTimeout(TIMEOUT))
                .toList())) {
      RegistryService first = RegistryService.of(cluster.node("a").system());
      var lease = (RegistryReply.Opened) first.open(Duration.ofMinutes(10).toMillis()).join();
      var lock = new RegistryRequest.Acquire(lease.lease(), "job", true, Map.of(), 0, 0);
      var grant = (RegistryReply.Granted) first.submit(lock).join();

      for (var voters : all.subList(1, all.size())) {
        VOTERS.forEach(node -> restart(cluster, node, voters));
      }
      cluster.kill(all.getLast().equals(List.of("a")) ? "b" : "a");

      assertThat(RegistryService.of(cluster.node("c").system()).submit(lock).join())
          .isEqualTo(grant);
    }
  }

  @Test
  void a_lease_outlasts_the_crash_and_return_of_each_voter() {
    try (var cluster = start()) {
      var holder = Holder.in(cluster);

      for (String voter : VOTERS) {
        cluster.kill(voter);
        holder.assertKept(cluster.addNode(options(voter, VOTERS)));
      }
    }
  }

  @Test
  void new_nodes_with_the_names_of_lost_voters_restore_the_majority() {
    try (var cluster = start()) {
      RosterNode c = cluster.node("c");
      long epoch = own(c, "n").epoch();
      cluster.kill("a");
      cluster.kill("b");
      assertRefuses(c);

      RosterNode a = cluster.addNode(options("a", VOTERS));
      cluster.addNode(options("b", VOTERS));
      cluster.advance(TTL);

      assertThat(own(a, "n").epoch()).isGreaterThan(epoch);
      assertThat(c.names().register("n", idle(c))).isInstanceOf(AlreadyRegistered.class);
    }
  }

  @Test
  void a_resolver_is_accepted_and_a_split_leaves_it_nothing_to_decide() {
    var names = NamesOptions.DEFAULT.withRegisterTimeout(TIMEOUT).withResolver(Resolver.KEEP_NONE);
    try (var cluster =
        TestCluster.start(
            VOTERS.stream().map(it -> options(it, VOTERS).withNames(names)).toList())) {
      var _ = own(cluster.node("c"), "n");
      cluster.split("c");
      Claim successor = own(cluster.node("a"), "n");

      cluster.heal();

      for (RosterNode node : cluster.nodes()) {
        assertThat(node.names().claim("n")).contains(successor);
        assertThat(node.names().conflicts()).isEmpty();
      }
    }
  }

  @Test
  void nodes_that_do_not_vote_own_and_find_names_after_the_crash_of_a_voter() {
    var others = IntStream.range(0, 9).mapToObj(i -> "n" + i).toList();
    try (var cluster = start(others.toArray(String[]::new))) {
      var claims = new ArrayList<Claim>();
      others.forEach(it -> claims.add(own(cluster.node(it), "before/" + it)));

      cluster.kill("a");
      others.forEach(it -> claims.add(own(cluster.node(it), "after/" + it)));
      cluster.addNode("late");

      for (RosterNode node : cluster.nodes()) {
        assertThat(node.names().claims()).containsExactlyInAnyOrderElementsOf(claims);
      }
    }
  }

  private static void restart(TestCluster cluster, String node, List<String> voters) {
    cluster.leave(node);
    cluster.addNode(options(node, voters));
  }

  private static void assertRefuses(RosterNode node) {
    assertThat(node.names().register("refused", idle(node))).isInstanceOf(Refused.class);
  }
}
