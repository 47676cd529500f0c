package io.roster.node.names.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The arbiter cannot be reached for a moment while a name that is held is claimed. */
class ArbiterFailureTest {

  private static final ProcessName ORDERS = new ProcessName("orders");
  private static final double ALWAYS = 2; // one half of the failures are of this kind

  private final SimNames cluster = new SimNames(1, Resolver.KEEP_OLDER, "a", "b", "c");
  private final SimNames.Node a = cluster.on("a");
  private final SimNames.Node b = cluster.on("b");
  private final Pid owner = a.spawn();

  @BeforeEach
  void register_a_name_and_lose_the_arbiter() {
    cluster.runFor(1_000);
    a.register(ORDERS, owner);
    cluster.runFor(1_000);
    cluster.storeFailureRate = ALWAYS;
  }

  private void bringTheArbiterBack() {
    cluster.storeFailureRate = 0;
    cluster.runFor(5_000);
  }

  @Test
  void the_new_owner_of_a_name_that_is_taken_over_keeps_it_and_both_live() {
    var next = b.spawn();
    long request = b.register(ORDERS, next, new NamesInput.Mode.Replace());
    cluster.runFor(500);

    bringTheArbiterBack();

    assertThat(b.answers).containsEntry(request, new Registration.Registered(ORDERS, next));
    assertThat(cluster.nodes())
        .allSatisfy(node -> assertThat(node.standing(ORDERS).owner()).isEqualTo(next))
        .allSatisfy(node -> assertThat(node.told).isEmpty());
  }

  @Test
  void a_name_is_handed_over_when_the_arbiter_is_back() {
    var next = b.spawn();
    long request = b.register(ORDERS, next, new NamesInput.Mode.HandOver(owner));
    cluster.runFor(500);

    bringTheArbiterBack();

    assertThat(b.answers).containsEntry(request, new Registration.Registered(ORDERS, next));
  }

  @Test
  void an_owner_whose_node_was_wrongly_declared_dead_keeps_its_name() {
    long request = b.register(ORDERS, b.spawn());
    b.step(new NamesInput.MemberDown(a.id));
    cluster.runFor(50);
    b.step(new NamesInput.MemberUp(a.id));

    bringTheArbiterBack();

    assertThat(b.answers).containsEntry(request, new Registration.AlreadyRegistered(ORDERS, owner));
  }
}
