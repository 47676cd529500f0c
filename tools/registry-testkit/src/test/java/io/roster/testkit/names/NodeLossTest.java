package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Registrations of a name whose owner's node has crashed. */
class NodeLossTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  /** Longer than a store operation and much shorter than the verify timeout. */
  private static final int AT_ONCE_MILLIS = 50;

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c");

  @BeforeEach
  void register_a_name_on_a_node_that_is_killed() {
    cluster.runFor(1_000);
    cluster.on("a").register(ORDERS, cluster.on("a").spawn());
    cluster.runFor(1_000);
    cluster.crash("a");
  }

  private void declareDeadOn(SimNameNode node) {
    node.send(new NamesInput.MemberDown(cluster.on("a").id));
  }

  @Test
  void a_registration_that_waits_for_the_dead_holder_is_granted_when_gossip_declares_it_dead() {
    var b = cluster.on("b");
    var pid = b.spawn();
    long request = b.register(ORDERS, pid);

    declareDeadOn(b);
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies).containsEntry(request, new Registration.Registered(ORDERS, pid));
  }

  @Test
  void a_registration_after_the_declared_death_does_not_wait_for_an_earlier_one() {
    var b = cluster.on("b");
    var first = b.spawn();
    long before = b.register(ORDERS, first);
    declareDeadOn(b);

    long after = b.register(ORDERS, b.spawn());
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies)
        .containsEntry(before, new Registration.Registered(ORDERS, first))
        .containsEntry(after, new Registration.AlreadyRegistered(ORDERS, first));
  }

  @Test
  void a_node_that_lost_the_link_first_waits_for_gossip_before_it_refuses() {
    var b = cluster.on("b");
    b.send(new NamesInput.LinkDown(cluster.on("a").id));
    var pid = b.spawn();
    long request = b.register(ORDERS, pid);
    cluster.runFor(0);
    assertThat(b.replies).doesNotContainKey(request);

    declareDeadOn(b);
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies).containsEntry(request, new Registration.Registered(ORDERS, pid));
  }

  @Test
  void of_registrations_on_all_survivors_one_is_granted() {
    var b = cluster.on("b");
    var c = cluster.on("c");
    long onB = b.register(ORDERS, b.spawn());
    long onC = c.register(ORDERS, c.spawn());
    declareDeadOn(b);
    declareDeadOn(c);

    cluster.runFor(1_000);

    assertThat(new Registration[] {b.replies.get(onB), c.replies.get(onC)})
        .hasOnlyElementsOfTypes(Registration.Registered.class, Registration.AlreadyRegistered.class)
        .filteredOn(Registration.Registered.class::isInstance)
        .hasSize(1);
    assertThat(b.lookup(ORDERS)).isEqualTo(c.lookup(ORDERS));
  }
}
