package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode.Transfer;
import io.roster.node.names.internal.StoredName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransferTest {

  private static final ProcessName ORDERS = new ProcessName("orders");
  private static final int AT_ONCE_MILLIS = 100;

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c");

  @BeforeEach
  void connect_the_nodes() {
    cluster.runFor(1_000);
  }

  @Test
  void a_name_that_nobody_holds_is_refused_immediately_and_stays_free() {
    var b = cluster.on("b");
    long transfer = b.register(ORDERS, b.spawn(), new Transfer(cluster.on("a").spawn()));
    var next = b.spawn();
    long registration = b.register(ORDERS, next);

    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies.get(transfer))
        .isInstanceOfSatisfying(
            Registration.Refused.class,
            refused -> assertThat(refused.detail()).contains("nobody holds"));
    assertThat(b.replies).containsEntry(registration, new Registration.Registered(ORDERS, next));
  }

  /** Otherwise the caller's next call, which may go to that node, would act on the former owner. */
  @Test
  void a_takeover_is_confirmed_when_the_former_owners_node_knows_it() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    a.register(ORDERS, a.spawn());
    cluster.runFor(1_000);
    var next = b.spawn();

    long takeover = b.register(ORDERS, next, new NamesInput.Mode.Replace());
    cluster.runUntil("replied", () -> b.replies.containsKey(takeover));

    assertThat(a.lookup(ORDERS).owner()).isEqualTo(next);
  }

  @Test
  void a_takeover_succeeds_although_the_former_owners_node_is_silent() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    a.register(ORDERS, a.spawn());
    cluster.runFor(1_000);
    a.linked.remove(b.id);
    var next = b.spawn();

    long takeover = b.register(ORDERS, next, new NamesInput.Mode.Replace());
    cluster.runFor(1_500);

    assertThat(b.replies).containsEntry(takeover, new Registration.Registered(ORDERS, next));
  }

  @Test
  void a_silent_node_does_not_confirm_an_owner_whose_exit_is_known() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var owner = a.spawn();
    a.register(ORDERS, owner);
    cluster.runFor(1_000);
    a.linked.remove(b.id);
    b.table.followExits(claim -> claim.owner().equals(owner));

    long registration = b.register(ORDERS, b.spawn());
    cluster.runUntil("replied", () -> b.replies.containsKey(registration));

    assertThat(b.replies.get(registration)).isInstanceOf(Registration.Refused.class);
  }

  /** The reply to an earlier question can still be on its way when the exit becomes known. */
  @Test
  void a_confirmation_does_not_count_for_an_owner_whose_exit_is_known() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var owner = a.spawn();
    a.register(ORDERS, owner);
    cluster.runFor(1_000);
    b.table.followExits(claim -> claim.owner().equals(owner));
    var next = b.spawn();

    long registration = b.register(ORDERS, next);
    cluster.runFor(AT_ONCE_MILLIS);
    a.kill(owner);
    cluster.runUntil("replied", () -> b.replies.containsKey(registration));

    assertThat(b.replies).containsEntry(registration, new Registration.Registered(ORDERS, next));
  }

  @Test
  void a_name_that_its_owner_released_a_moment_ago_is_not_transferred() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);
    a.kill(from);
    cluster.runFor(AT_ONCE_MILLIS);

    long transfer = b.register(ORDERS, b.spawn(), new Transfer(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies.get(transfer)).isInstanceOf(Registration.Refused.class);
    assertThat(b.published).doesNotContainKey(ORDERS);
  }

  @Test
  void a_name_that_was_released_is_not_transferred_by_a_node_that_has_a_stale_replica() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);
    a.linked.remove(b.id);
    a.unregister(ORDERS, from);
    cluster.runFor(0);
    a.linked.add(b.id);
    cluster.runUntil(
        "free", () -> cluster.store.read("a", ORDERS).filter(StoredName::isHeld).isEmpty());
    assertThat(b.published).containsKey(ORDERS);

    long transfer = b.register(ORDERS, b.spawn(), new Transfer(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies.get(transfer)).isInstanceOf(Registration.Refused.class);
  }

  @Test
  void a_name_that_this_node_has_not_replicated_yet_is_transferred() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    long registration = a.register(ORDERS, from);
    cluster.runUntil("registered", () -> a.replies.containsKey(registration));
    assertThat(b.published).doesNotContainKey(ORDERS);

    var to = b.spawn();
    long transfer = b.register(ORDERS, to, new Transfer(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies).containsEntry(transfer, new Registration.Registered(ORDERS, to));
    assertThat(a.lookup(ORDERS).owner()).isEqualTo(to);
  }

  @Test
  void a_name_of_a_node_that_is_gone_is_not_transferred() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);
    cluster.crash("a");
    b.send(new NamesInput.MemberDown(a.id));

    long transfer = b.register(ORDERS, b.spawn(), new Transfer(from));
    cluster.runFor(AT_ONCE_MILLIS);

    assertThat(b.replies.get(transfer)).isInstanceOf(Registration.Refused.class);
  }

  @Test
  void a_transfer_on_a_lagging_replica_survives_a_lost_store_reply() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var from = a.spawn();
    var to = b.spawn();
    cluster.setLink("a", "b", false);
    a.register(ORDERS, from);
    cluster.runFor(1_000);

    long transfer = b.register(ORDERS, to, new Transfer(from));
    cluster.runFor(500);
    cluster.store.lostReplyRate = 1;
    cluster.runFor(1_000);
    cluster.store.lostReplyRate = 0;
    cluster.runFor(1_000);

    assertThat(b.replies).containsEntry(transfer, new Registration.Registered(ORDERS, to));
  }

  @Test
  void a_name_can_be_transferred_back_immediately() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var first = a.spawn();
    var second = b.spawn();
    a.register(ORDERS, first);
    cluster.runFor(1_000);
    b.register(ORDERS, second, new Transfer(first));
    cluster.runFor(AT_ONCE_MILLIS);

    long back = a.register(ORDERS, first, new Transfer(second));
    cluster.runFor(5_000);

    assertThat(a.replies).containsEntry(back, new Registration.Registered(ORDERS, first));
    assertMovedWithoutGap(first);
  }

  @Test
  void lookups_find_an_owner_throughout_a_transfer_within_one_node() {
    var a = cluster.on("a");
    var from = a.spawn();
    var to = a.spawn();
    a.register(ORDERS, from);
    cluster.runFor(1_000);

    a.register(ORDERS, to, new Transfer(from));
    cluster.runFor(1_000);

    assertMovedWithoutGap(to);
  }

  private void assertMovedWithoutGap(Pid owner) {
    for (var node : cluster.nodes()) {
      assertThat(node.lookup(ORDERS).owner()).isEqualTo(owner);
      assertThat(node.unpublished).isEmpty();
      assertThat(node.losers).isEmpty();
    }
  }
}
