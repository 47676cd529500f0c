package io.roster.node.names.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Two nodes lose the link between them while all others reach both, so that gossip keeps both. OTP
 * prevents such overlapping partitions by cutting further links; here the names bear them.
 */
class CutLinkTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  private final SimNames cluster = new SimNames(1, Resolver.KEEP_OLDER, "a", "b", "c", "d");

  @BeforeEach
  void let_the_nodes_meet() {
    cluster.runFor(1_000);
  }

  private void cut(String one, String other) {
    for (var pair : List.of(List.of(one, other), List.of(other, one))) {
      var node = cluster.on(pair.getFirst());
      var peer = cluster.on(pair.getLast()).id;
      node.linked.remove(peer);
      node.step(new NamesInput.LinkDown(peer));
    }
  }

  private void mend(String one, String other) {
    for (var pair : List.of(List.of(one, other), List.of(other, one))) {
      var node = cluster.on(pair.getFirst());
      var peer = cluster.on(pair.getLast()).id;
      node.linked.add(peer);
      node.step(new NamesInput.LinkUp(peer));
    }
  }

  private <T> List<T> onAll(Function<SimNames.Node, T> question) {
    return cluster.nodes().stream().map(question).distinct().toList();
  }

  @Test
  void names_that_were_registered_meanwhile_are_known_on_both_when_the_link_is_back() {
    var invoices = new ProcessName("invoices");
    cut("a", "b");
    cluster.on("a").register(ORDERS, cluster.on("a").spawn());
    cluster.on("b").register(invoices, cluster.on("b").spawn());
    cluster.runFor(1_000);
    assertThat(cluster.on("a").published).containsOnlyKeys(ORDERS);
    assertThat(cluster.on("b").published).containsOnlyKeys(invoices);
    assertThat(cluster.on("c").published).containsOnlyKeys(ORDERS, invoices);

    mend("a", "b");
    cluster.runFor(1_000);

    assertThat(onAll(node -> node.published.keySet()))
        .singleElement()
        .satisfies(names -> assertThat(names).containsExactlyInAnyOrder(ORDERS, invoices));
  }

  @Test
  void a_name_that_was_given_up_meanwhile_does_not_come_back() {
    var pid = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, pid);
    cluster.runFor(1_000);
    cut("a", "b");
    cluster.on("a").unregister(ORDERS, pid);
    cluster.runFor(1_000);

    mend("a", "b");
    cluster.runFor(20_000);

    assertThat(onAll(node -> node.published.containsKey(ORDERS))).containsExactly(false);
  }

  @Test
  void the_name_of_an_owner_that_cannot_be_reached_is_not_taken() {
    var owner = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, owner);
    cluster.runFor(1_000);
    cut("a", "b");

    long request = cluster.on("b").register(ORDERS, cluster.on("b").spawn());
    cluster.runFor(2_000);

    assertThat(cluster.on("b").answers)
        .containsEntry(request, new Registration.AlreadyRegistered(ORDERS, owner));
    assertThat(onAll(node -> node.standing(ORDERS).owner())).containsExactly(owner);
  }

  @Test
  void registrations_that_wait_for_their_turn_behind_such_an_owner_get_the_same_answer() {
    var owner = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, owner);
    cluster.runFor(1_000);
    cut("a", "b");

    var b = cluster.on("b");
    var requests = LongStream.range(0, 10).map(_ -> b.register(ORDERS, b.spawn())).boxed().toList();
    cluster.runFor(1_500);

    assertThat(requests)
        .extracting(b.answers::get)
        .containsOnly(new Registration.AlreadyRegistered(ORDERS, owner));
  }

  @Test
  void the_name_of_an_owner_that_cannot_be_reached_is_handed_over() {
    var from = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, from);
    cluster.runFor(1_000);
    cut("a", "b");

    var to = cluster.on("b").spawn();
    long transfer = cluster.on("b").register(ORDERS, to, new NamesInput.Mode.HandOver(from));
    cluster.runFor(1_500);

    assertThat(cluster.on("b").answers)
        .containsEntry(transfer, new Registration.Registered(ORDERS, to));
  }

  @Test
  void a_name_that_was_taken_over_meanwhile_has_its_new_owner_everywhere() {
    cut("a", "c");
    var before = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, before);
    cluster.runFor(1_000);
    cut("b", "d");
    var after = cluster.on("b").spawn();
    cluster.on("b").register(ORDERS, after, new NamesInput.Mode.Replace());
    cluster.runFor(1_000);

    mend("a", "c");
    mend("b", "d");
    cluster.runFor(5_000);

    assertThat(onAll(node -> node.standing(ORDERS).owner())).containsExactly(after);
    assertThat(cluster.on("a").alive).contains(before);
  }
}
