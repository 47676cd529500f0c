package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput.Mode;
import org.junit.jupiter.api.Test;

/** When lookups show a claim that a node has, and when they hide it. */
class VisibleNamesTest {
  private static final ProcessName NAME = new ProcessName("orders");
  private static final ProcessName OTHER = new ProcessName("invoices");

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c");
  private final SimNameNode a = cluster.on("a");
  private final SimNameNode b = cluster.on("b");
  private final SimNameNode c = cluster.on("c");
  private final Pid owner = a.spawn();
  private final Pid neighbour = a.spawn();

  VisibleNamesTest() {
    cluster.runFor(1_000);
    a.register(NAME, owner);
    a.register(OTHER, neighbour);
    cluster.runFor(1_000);
  }

  @Test
  void the_names_of_a_process_are_hidden_until_each_hide_is_undone() {
    var table = b.table.table();
    table.hide(owner);
    table.hide(owner);
    table.unhide(owner);

    assertThat(table.owner(NAME.value())).isNull();
    assertThat(table.owner(OTHER.value())).isEqualTo(neighbour);
    assertThat(table.count("")).isOne();

    table.unhide(owner);

    assertThat(table.owner(NAME.value())).isEqualTo(owner);
  }

  @Test
  void the_names_of_a_node_stay_hidden_when_those_of_a_process_are_shown_again() {
    var table = b.table.table();
    table.hide(a.id);
    table.hide(owner);
    table.unhide(owner);

    assertThat(table.claim(NAME.value())).isEmpty();
    assertThat(table.claims("")).isEmpty();
  }

  @Test
  void an_owner_that_has_missed_its_replacement_learns_of_it_from_a_third_node() {
    c.linked.remove(a.id);
    Pid successor = c.spawn();
    c.register(NAME, successor, new Mode.Replace());
    cluster.runUntil("the successor", () -> b.lookup(NAME).owner().equals(successor));
    c.kill(successor);
    cluster.runFor(200);
    assertThat(b.published).doesNotContainKey(NAME);

    cluster.runFor(3_500);

    assertThat(b.published).doesNotContainKey(NAME);
    assertThat(a.published).doesNotContainKey(NAME);
  }

  @Test
  void a_new_node_counts_a_member_as_complete_exactly_when_it_has_its_names() {
    cluster.start("d", 1);
    var d = cluster.on("d");
    var table = d.table.table();

    cluster.runUntil("news of a", () -> table.isComplete(a.id) || !d.published.isEmpty());

    assertThat(table.isComplete(a.id)).isTrue();
    assertThat(d.published).containsOnlyKeys(NAME, OTHER);
  }
}
