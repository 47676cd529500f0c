package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The store is briefly unavailable during a registration of a held name. */
class ArbiterFailureTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c");
  private final SimNameNode a = cluster.on("a");
  private final SimNameNode b = cluster.on("b");
  private final Pid owner = a.spawn();

  @BeforeEach
  void register_a_name_and_lose_the_arbiter() {
    cluster.runFor(1_000);
    a.register(ORDERS, owner);
    cluster.runFor(1_000);
    cluster.store.unavailableRate = 1;
  }

  private void bringTheArbiterBack() {
    cluster.store.unavailableRate = 0;
    cluster.runFor(5_000);
  }

  @Test
  void the_new_owner_of_a_name_that_is_taken_over_keeps_it_and_both_live() {
    var next = b.spawn();
    long request = b.register(ORDERS, next, new NamesInput.Mode.Replace());
    cluster.runFor(500);

    bringTheArbiterBack();

    assertThat(b.replies).containsEntry(request, new Registration.Registered(ORDERS, next));
    assertThat(cluster.nodes())
        .allSatisfy(node -> assertThat(node.lookup(ORDERS).owner()).isEqualTo(next))
        .allSatisfy(node -> assertThat(node.losers).isEmpty());
  }

  @Test
  void a_name_is_transferred_when_the_arbiter_is_back() {
    var next = b.spawn();
    long request = b.register(ORDERS, next, new NamesInput.Mode.Transfer(owner));
    cluster.runFor(500);

    bringTheArbiterBack();

    assertThat(b.replies).containsEntry(request, new Registration.Registered(ORDERS, next));
  }

  @Test
  void an_owner_whose_node_was_wrongly_declared_dead_keeps_its_name() {
    long request = b.register(ORDERS, b.spawn());
    b.send(new NamesInput.MemberDown(a.id));
    cluster.runFor(50);
    b.send(new NamesInput.MemberUp(a.id));

    bringTheArbiterBack();

    assertThat(b.replies).containsEntry(request, new Registration.AlreadyRegistered(ORDERS, owner));
  }
}
