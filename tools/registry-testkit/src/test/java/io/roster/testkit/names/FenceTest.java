package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Resolver;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Names of processes that replace each other, in the order of their fences. */
class FenceTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c");

  @BeforeEach
  void connect_the_nodes() {
    cluster.runFor(1_000);
  }

  @Test
  void a_greater_fence_takes_the_name_from_its_holder_and_a_smaller_one_does_not() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var first = a.spawn();
    a.supersede(ORDERS, first, "2");
    cluster.runFor(1_000);

    long late = b.supersede(ORDERS, b.spawn(), "1");
    cluster.runFor(1_000);
    var next = b.spawn();
    long later = b.supersede(ORDERS, next, "3");
    cluster.runFor(1_000);

    assertThat(b.replies)
        .containsEntry(late, new Registration.AlreadyRegistered(ORDERS, first))
        .containsEntry(later, new Registration.Registered(ORDERS, next));
    cluster.nodes().forEach(node -> assertThat(node.lookup(ORDERS).owner()).isEqualTo(next));
    assertThat(a.losers).isEmpty();
  }

  @Test
  void a_process_without_a_fence_keeps_its_name() {
    var a = cluster.on("a");
    var b = cluster.on("b");
    var owner = a.spawn();
    a.register(ORDERS, owner);
    cluster.runFor(1_000);

    long late = b.supersede(ORDERS, b.spawn(), "1");
    cluster.runFor(1_000);

    assertThat(b.replies).containsEntry(late, new Registration.AlreadyRegistered(ORDERS, owner));
  }

  @Test
  void a_node_that_was_away_does_not_take_the_name_back_although_its_claim_is_older() {
    var before = cluster.on("a").spawn();
    cluster.on("a").supersede(ORDERS, before, "1");
    cluster.runFor(1_000);
    cluster.split(Set.of("a"));
    cluster.runFor(3_000);
    var replacement = cluster.on("b").spawn();
    cluster.on("b").supersede(ORDERS, replacement, "2");
    cluster.runFor(1_000);

    cluster.heal();
    cluster.runFor(5_000);

    for (var node : cluster.nodes()) {
      assertThat(node.lookup(ORDERS).owner()).isEqualTo(replacement);
    }
    assertThat(cluster.on("b").losers).isEmpty();
  }
}
