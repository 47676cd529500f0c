package io.roster.testkit.drill.internal.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppFaultTest {
  private static final List<AppFault.Kind> KINDS = List.of(AppFault.Kind.values());
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e", "f");

  @Test
  void the_seed_determines_the_faults() {
    assertThat(AppFault.schedule(KINDS, NODES, 9, 1))
        .isEqualTo(AppFault.schedule(KINDS, NODES, 9, 1))
        .isNotEqualTo(AppFault.schedule(KINDS, NODES, 9, 2));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6})
  void every_kind_meets_every_node_and_no_fault_strikes_a_majority(int size) {
    for (int seed = 0; seed < 20; seed++) {
      var faults = AppFault.schedule(KINDS, NODES.subList(0, size), KINDS.size() * size, seed);

      assertThat(faults).allMatch(it -> it.nodes().size() <= size / 2);
      assertThat(
              faults.stream()
                  .flatMap(it -> it.nodes().stream().map(node -> it.kind() + node))
                  .distinct())
          .hasSize(KINDS.size() * size);
    }
  }
}
