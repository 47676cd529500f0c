package io.roster.node.names.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.protocol.NamesInput.Mode.HandOver;
import io.roster.node.names.store.StoredName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransferTest {

  private static final ProcessName ORDERS = new ProcessName("orders");
  private static final int AT_ONCE_MILLIS = 100;

  private final SimNames cluster = new SimNames(1, Resolver.KEEP_OLDER, "a", "b", "c");

  @BeforeEach
  void let_the_nodes_meet() {
    cluster.runFor(1_000);
  }

  @Test
  void a_name_that_nobody_holds_is_refused_at_once_and_stays_free() {
    var b = cluster.on("b");
    long transfer = b.register(ORDERS, b.spawn(), new HandOver(cluster.on("a").spawn()));
    var next = b.spawn();
    long registration = b.register(ORDERS, next);

    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers.get(transfer))
        .isInstanceOfSatisfying(
            Registration.Refused.class,
            refused -> assertThat(refused.detail()).contains("nobody holds"));
    assertThat(b.answers).containsEntry(registration, new Registration.Registered(ORDERS, next));
  }

  @Test
  void a_name_that_its_owner_gave_up_a_moment_ago_is_not_handed_over() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);
    a.kill(from);
    cluster.runFor(AT_ONCE_MILLIS);

    long transfer = b.register(ORDERS, b.spawn(), new HandOver(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers.get(transfer)).isInstanceOf(Registration.Refused.class);
    assertThat(b.published).doesNotContainKey(ORDERS);
  }

  @Test
  void a_name_that_was_given_up_is_not_handed_over_by_a_node_that_has_not_heard_of_it() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);
    a.linked.remove(b.id);
    a.unregister(ORDERS, from);
    a.linked.add(b.id);
    cluster.runUntil(
        "free", () -> cluster.store("a").read(ORDERS).filter(StoredName::isHeld).isEmpty());
    assertThat(b.published).containsKey(ORDERS);

    long transfer = b.register(ORDERS, b.spawn(), new HandOver(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers.get(transfer)).isInstanceOf(Registration.Refused.class);
  }

  @Test
  void a_name_that_this_node_has_not_heard_of_yet_is_handed_over() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    long registration = a.register(ORDERS, from);
    cluster.runUntil("registered", () -> a.answers.containsKey(registration));
    assertThat(b.published).doesNotContainKey(ORDERS);

    var to = b.spawn();
    long transfer = b.register(ORDERS, to, new HandOver(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers).containsEntry(transfer, new Registration.Registered(ORDERS, to));
    assertThat(a.standing(ORDERS).owner()).isEqualTo(to);
  }

  @Test
  void a_name_of_a_node_that_is_gone_is_not_handed_over() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);
    cluster.crash("a");
    b.step(new NamesInput.MemberDown(a.id));

    long transfer = b.register(ORDERS, b.spawn(), new HandOver(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.answers.get(transfer)).isInstanceOf(Registration.Refused.class);
  }
}
