package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput.Mode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The names of one node's processes, and how its peers follow them. */
class OwnNamesTest {
  private static final ProcessName X = new ProcessName("x");
  private static final ProcessName Y = new ProcessName("y");
  private static final ProcessName Z = new ProcessName("z");

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b");
  private final SimNameNode a = cluster.on("a");
  private final SimNameNode b = cluster.on("b");
  private final Pid owner = a.spawn();

  OwnNamesTest() {
    cluster.runFor(1_000);
  }

  private void register(ProcessName... names) {
    Stream.of(names).forEach(name -> a.register(name, owner));
    cluster.runFor(100);
  }

  @Test
  void only_its_owner_releases_a_name_and_an_exit_releases_all_that_are_left() {
    register(X, Y, Z);

    a.unregister(X, a.spawn());
    a.unregister(Y, owner);
    cluster.runFor(20);
    assertThat(b.published).containsOnlyKeys(X, Z);

    a.kill(owner);
    cluster.runFor(20);
    assertThat(b.published).isEmpty();
    assertThat(cluster.store.scan("a")).isEmpty();
    assertThat(a.table.localOwners()).isEmpty();
  }

  @Test
  void an_exit_does_not_release_a_name_that_another_local_process_has_taken_since() {
    register(X, Y);
    Pid next = a.spawn();
    a.unregister(X, owner);
    a.register(X, next);
    cluster.runFor(100);

    a.kill(owner);
    cluster.runFor(100);

    assertThat(b.published).containsOnlyKeys(X);
    assertThat(a.table.localOwners()).containsExactly(next);
    assertThat(a.table.table().owner(X.value())).isEqualTo(next);
  }

  @Test
  void a_repeated_registration_of_the_owner_changes_nothing() {
    register(X);
    Claim claim = a.lookup(X);

    register(X);

    assertThat(a.replies.values()).hasSize(2).containsOnly(new Registration.Registered(X, owner));
    assertThat(b.lookup(X)).isEqualTo(claim);
  }

  @Test
  void queued_registrations_are_decided_in_order_when_the_first_process_exits() {
    List<Pid> pids = List.of(owner, a.spawn(), a.spawn());
    List<Long> requests = pids.stream().map(pid -> a.register(X, pid)).toList();

    a.kill(owner);
    cluster.runFor(50);

    assertThat(requests)
        .map(a.replies::get)
        .containsExactly(
            new Registration.NotAlive(X, owner),
            new Registration.Registered(X, pids.get(1)),
            new Registration.AlreadyRegistered(X, pids.get(1)));
  }

  @Test
  void a_lost_change_is_fetched_with_the_next_one() {
    register(X);
    cluster.lossRate = 1;
    a.unregister(X, owner);
    register(Y);
    cluster.lossRate = 0;

    register(Z);

    assertThat(b.published).containsOnlyKeys(Y, Z);
  }

  @Test
  void a_lost_last_change_is_fetched_although_the_first_requests_are_lost_too() {
    register(X);
    cluster.lossRate = 1;
    a.unregister(X, owner);
    register(Y);
    cluster.lossRate = 0;
    b.linked.clear();
    cluster.runFor(3_000);
    b.linked.add(a.id);

    cluster.runFor(2_100);

    assertThat(b.published).containsOnlyKeys(Y);
  }

  @Test
  void nodes_that_agree_exchange_one_message_a_second() {
    register(X, Y);
    a.unregister(X, owner);
    a.register(Y, a.spawn(), new Mode.Replace());
    cluster.runFor(3_000);
    cluster.messages = 0;

    cluster.runFor(10_000);

    assertThat(cluster.messages).isBetween(18, 22);
  }

  @Test
  void a_replaced_owner_does_not_return_when_its_successor_exits_at_once() {
    register(X);
    Pid successor = b.spawn();
    b.register(X, successor, new Mode.Replace());
    cluster.runFor(50);
    assertThat(a.table.table().owner(X.value())).isEqualTo(successor);

    b.kill(successor);
    cluster.runFor(20);

    for (int step = 0; step < 50; step++) {
      assertThat(cluster.nodes()).allMatch(node -> node.published.isEmpty());
      cluster.runFor(100);
    }
    assertThat(a.losers).isEmpty();
  }
}
