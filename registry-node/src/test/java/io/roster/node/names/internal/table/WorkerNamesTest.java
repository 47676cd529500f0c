package io.roster.node.names.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.node.names.internal.table.WorkerNames.Event;
import io.roster.node.names.internal.table.WorkerNames.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkerNamesTest {

  private static final NodeId B = new NodeId(new NodeName("b"), 1);
  private static final NodeId C = new NodeId(new NodeName("c"), 1);
  private static final ProcessName ONE = new ProcessName("cart/1");
  private static final ProcessName TWO = new ProcessName("cart/2");

  private final ProcessSystem system = ProcessSystem.local("a");
  private final WorkerNames names = WorkerNames.of(system);

  @AfterEach
  void close() {
    system.close();
  }

  private void list(NodeId node, Update... all) {
    names.onReport(node, true, true, List.of(all));
  }

  private List<Event> events() {
    var events = new ArrayList<Event>();
    names.takeEvents(events::add);
    return events;
  }

  @Test
  void a_replaced_node_can_neither_take_a_name_back_nor_release_it() {
    list(B);
    list(C, new Update(ONE, 7, 2, 0));

    names.onReport(B, false, false, List.of(new Update(ONE, 5, 1, 0), new Update(ONE, 0, 0, 0)));

    assertThat(names.whereis(ONE)).contains(new Pid(C, 7));
  }

  @Test
  void the_workers_of_a_hidden_node_are_in_doubt_while_it_may_hold_the_quorum() {
    list(B, new Update(ONE, 5, 1, 0));
    names.lost.follow(Set.of(B));
    var carts = NameSpan.list("cart/", "");

    names.hide(B);
    assertThat(names.doubts(carts)).isTrue();
    names.sweep(_ -> {});
    assertThat(names.doubts(carts)).isTrue();
    assertThat(names.doubts(NameSpan.of(TWO.value()))).isFalse();

    names.lost.follow(Set.of());
    assertThat(names.doubts(carts)).isFalse();
  }

  @Test
  void lost_names_that_do_not_fit_put_the_range_between_them_in_doubt() {
    names.lost.follow(Set.of(B));
    String tail = "x".repeat(245);
    for (int i = 10_000; i < 30_000; i++) {
      names.lost.add(B, i + tail);
    }

    assertThat(List.of("11000", "29000", "31000"))
        .filteredOn(it -> names.doubts(NameSpan.of(it)))
        .containsExactly("29000");
  }

  @Test
  void a_new_list_releases_only_the_names_that_it_lacks() {
    list(B, new Update(ONE, 5, 1, 0), new Update(TWO, 6, 1, 0));
    var _ = events();

    names.onReport(B, true, false, List.of(new Update(ONE, 5, 1, 0)));
    assertThat(names.whereis(TWO)).isPresent();
    names.onReport(B, false, true, List.of());

    assertThat(names.whereis(ONE)).contains(new Pid(B, 5));
    assertThat(events())
        .filteredOn(event -> event.now() == null)
        .containsExactly(new Event(TWO, new Pid(B, 6), null));
  }

  @Test
  void the_names_of_a_failed_node_vanish_at_once_and_its_late_reports_are_ignored() {
    list(B, new Update(ONE, 5, 1, 0));

    names.hide(B);
    names.onReport(B, false, false, List.of(new Update(TWO, 6, 1, 0)));

    assertThat(names.whereis(ONE)).isEmpty();
    assertThat(names.whereis(TWO)).isEmpty();
    var released = new ArrayList<ProcessName>();
    names.sweep(released::add);
    assertThat(released).containsExactly(ONE);
    assertThat(names.names()).isEmpty();
  }
}
