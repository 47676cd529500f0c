package io.roster.bench.scale;

import static io.roster.bench.scale.SplitLayout.MAJORITY;
import static io.roster.bench.scale.SplitLayout.MINORITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.config.Preset;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SplitLayoutTest {
  private final SplitLayout layout = new SplitLayout(50, 50_000, true, Preset.LAN);

  @Test
  void the_larger_side_has_two_of_the_three_voters() {
    assertThat(layout.nodesOf(MAJORITY)).hasSize(30);
    assertThat(layout.voters()).map(layout::sideOf).containsExactly(MAJORITY, MAJORITY, MINORITY);
  }

  @Test
  void all_nodes_of_the_majority_share_the_names_of_the_minority() {
    var takers =
        IntStream.range(0, layout.names())
            .filter(name -> layout.sideOf(layout.homeOf(name)) == MINORITY)
            .map(name -> layout.nodeFor(name, MAJORITY));

    assertThat(takers.distinct()).containsExactlyInAnyOrderElementsOf(layout.nodesOf(MAJORITY));
  }
}
