package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NameOrderTest {

  private static NameOrder order(List<String> shared, String... added) {
    var order = new NameOrder(shared.stream().map(NodeName::new).toList());
    Stream.of(added).map(NodeName::new).forEach(order::add);
    return order;
  }

  private static List<String> lap(NameOrder order, String from) {
    var lap = new ArrayList<String>();
    var name = new NodeName(from);
    do {
      lap.add(name.value());
      name = order.after(name);
    } while (!name.value().equals(from));
    return lap;
  }

  @Test
  void shared_and_added_names_form_one_ring() {
    assertThat(lap(order(List.of("b", "d"), "e", "c", "a"), "c"))
        .containsExactly("c", "d", "e", "a", "b");
    assertThat(lap(order(List.of("b", "d"), "c"), "b")).containsExactly("b", "c", "d");
    assertThat(lap(order(List.of(), "c", "b"), "b")).containsExactly("b", "c");
    assertThat(lap(order(List.of("b", "c")), "c")).containsExactly("c", "b");
  }

  @Test
  void only_added_names_can_be_removed() {
    var order = order(List.of("a", "c"), "b", "c");

    order.remove(new NodeName("b"));
    order.remove(new NodeName("c"));

    assertThat(lap(order, "a")).containsExactly("a", "c");
  }

  @Test
  void a_single_name_is_its_own_successor() {
    assertThat(lap(order(List.of(), "a"), "a")).containsExactly("a");
  }
}
