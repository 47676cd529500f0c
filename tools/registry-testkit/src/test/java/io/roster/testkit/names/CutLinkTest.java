package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two nodes lose their link but remain members, because the other nodes reach both. */
class CutLinkTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c", "d");

  @BeforeEach
  void connect_the_nodes() {
    cluster.runFor(1_000);
  }

  private <T> List<T> onAll(Function<SimNameNode, T> question) {
    return cluster.nodes().stream().map(question).distinct().toList();
  }

  @Test
  void names_that_were_registered_meanwhile_are_known_on_both_when_the_link_is_back() {
    var invoices = new ProcessName("invoices");
    cluster.setLink("a", "b", false);
    cluster.on("a").register(ORDERS, cluster.on("a").spawn());
    cluster.on("b").register(invoices, cluster.on("b").spawn());
    cluster.runFor(1_000);
    assertThat(cluster.on("a").published).containsOnlyKeys(ORDERS);
    assertThat(cluster.on("b").published).containsOnlyKeys(invoices);
    assertThat(cluster.on("c").published).containsOnlyKeys(ORDERS, invoices);

    cluster.setLink("a", "b", true);
    cluster.runFor(1_000);

    assertThat(onAll(node -> node.published.keySet()))
        .singleElement()
        .satisfies(names -> assertThat(names).containsExactlyInAnyOrder(ORDERS, invoices));
  }

  @Test
  void a_name_that_was_released_meanwhile_does_not_come_back() {
    var pid = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, pid);
    cluster.runFor(1_000);
    cluster.setLink("a", "b", false);
    cluster.on("a").unregister(ORDERS, pid);
    cluster.runFor(1_000);

    cluster.setLink("a", "b", true);
    cluster.runFor(20_000);

    assertThat(onAll(node -> node.published.containsKey(ORDERS))).containsExactly(false);
  }

  @Test
  void the_name_of_an_owner_that_cannot_be_reached_is_not_taken() {
    var owner = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, owner);
    cluster.runFor(1_000);
    cluster.setLink("a", "b", false);

    long request = cluster.on("b").register(ORDERS, cluster.on("b").spawn());
    cluster.runFor(2_000);

    assertThat(cluster.on("b").replies)
        .containsEntry(request, new Registration.AlreadyRegistered(ORDERS, owner));
    assertThat(onAll(node -> node.lookup(ORDERS).owner())).containsExactly(owner);
  }

  @Test
  void queued_registrations_of_an_unreachable_owners_name_get_the_same_result() {
    var owner = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, owner);
    cluster.runFor(1_000);
    cluster.setLink("a", "b", false);

    var b = cluster.on("b");
    var requests = LongStream.range(0, 10).map(_ -> b.register(ORDERS, b.spawn())).boxed().toList();
    cluster.runFor(1_500);

    assertThat(requests)
        .extracting(b.replies::get)
        .containsOnly(new Registration.AlreadyRegistered(ORDERS, owner));
  }

  @Test
  void the_name_of_an_owner_that_cannot_be_reached_is_transferred() {
    var from = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, from);
    cluster.runFor(1_000);
    cluster.setLink("a", "b", false);

    var to = cluster.on("b").spawn();
    long transfer = cluster.on("b").register(ORDERS, to, new NamesInput.Mode.Transfer(from));
    cluster.runFor(1_500);

    assertThat(cluster.on("b").replies)
        .containsEntry(transfer, new Registration.Registered(ORDERS, to));
  }

  @Test
  void a_name_that_was_taken_over_meanwhile_has_its_new_owner_everywhere() {
    cluster.setLink("a", "c", false);
    var before = cluster.on("a").spawn();
    cluster.on("a").register(ORDERS, before);
    cluster.runFor(1_000);
    cluster.setLink("b", "d", false);
    var after = cluster.on("b").spawn();
    cluster.on("b").register(ORDERS, after, new NamesInput.Mode.Replace());
    cluster.runFor(1_000);

    cluster.setLink("a", "c", true);
    cluster.setLink("b", "d", true);
    cluster.runFor(5_000);

    assertThat(onAll(node -> node.lookup(ORDERS).owner())).containsExactly(after);
    assertThat(cluster.on("a").alive).contains(before);
  }
}
