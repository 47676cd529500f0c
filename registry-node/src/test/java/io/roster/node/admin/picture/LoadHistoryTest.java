package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.internal.metrics.NodeMeters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {

  private final LoadHistory history = new LoadHistory();

  @Test
  void the_loads_of_all_nodes_form_one_point_even_if_a_clock_is_wrong() {
    history.add("a", load(9, 98, 0), 20_000);
    history.add("b", load(5_000, 2, 10), 20_100);

    assertThat(history.points(20_100)).isEmpty();
    assertThat(history.points(21_000).values())
        .containsExactly(
            new LoadHistory.Point(20_000, Map.of("a", 49.0, "b", 1.0), 0.051, 175.0, 2, 4, 14, 5));
  }

  @Test
  void fifteen_minutes_are_kept() {
    for (long slot = 0; slot < 1_000; slot++) {
      history.add("a", load(slot, 1, 0), (slot + 1) * LoadHistory.SLOT_MILLIS);
    }

    assertThat(history.points(Long.MAX_VALUE)).hasSize(450).containsKey("2000000");
  }

  private static Load load(long slot, long calls, int bucket) {
    var buckets = new ArrayList<>(Collections.nCopies(NodeMeters.BUCKETS.size() + 1, 0L));
    buckets.set(bucket, calls);
    return new Load(slot, calls, buckets, 1, 2, 7, 5);
  }
}
