package io.roster.node.names.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A name whose owner's node is killed, as registrations on other nodes meet it. */
class NodeLossTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  /** More than the arbiter needs, far less than the second for which a holder may be asked. */
  private static final int AT_ONCE_MILLIS = 50;

  private final SimNames cluster = new SimNames(1, Resolver.KEEP_OLDER, "a", "b", "c");

  @BeforeEach
  void register_a_name_on_a_node_that_is_killed() {
    cluster.runFor(1_000);
    cluster.on("a").register(ORDERS, cluster.on("a").spawn());
    cluster.runFor(1_000);
    cluster.crash("a");
  }

  private void declareDeadOn(SimNames.Node node) {
    node.step(new NamesInput.MemberDown(cluster.on("a").id));
  }

  @Test
  void a_registration_that_waits_for_the_dead_holder_is_granted_when_gossip_gives_it_up() {
    var b = cluster.on("b");
    var pid = b.spawn();
    long request = b.register(ORDERS, pid);

    declareDeadOn(b);
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers).containsEntry(request, new Registration.Registered(ORDERS, pid));
  }

  @Test
  void a_registration_after_the_declared_death_does_not_wait_for_an_earlier_one() {
    var b = cluster.on("b");
    var first = b.spawn();
    long before = b.register(ORDERS, first);
    declareDeadOn(b);

    long after = b.register(ORDERS, b.spawn());
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers)
        .containsEntry(before, new Registration.Registered(ORDERS, first))
        .containsEntry(after, new Registration.AlreadyRegistered(ORDERS, first));
  }

  @Test
  void a_node_that_lost_the_link_first_waits_for_gossip_before_it_refuses() {
    var b = cluster.on("b");
    b.step(new NamesInput.LinkDown(cluster.on("a").id));
    var pid = b.spawn();
    long request = b.register(ORDERS, pid);
    assertThat(b.answers).doesNotContainKey(request);

    declareDeadOn(b);
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers).containsEntry(request, new Registration.Registered(ORDERS, pid));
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

    assertThat(new Registration[] {b.answers.get(onB), c.answers.get(onC)})
        .hasOnlyElementsOfTypes(Registration.Registered.class, Registration.AlreadyRegistered.class)
        .filteredOn(Registration.Registered.class::isInstance)
        .hasSize(1);
    assertThat(b.standing(ORDERS)).isEqualTo(c.standing(ORDERS));
  }
}
