package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.admin.picture.AdminFrame.Resources;
import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {

  private final LoadHistory history = new LoadHistory();

  @Test
  void the_loads_of_all_nodes_form_one_point_even_if_a_clock_is_wrong() {
    history.add("a", load(9, 98), 20_000);
    history.add("b", load(5_000, 2), 20_100);

    assertThat(history.points(20_100)).isEmpty();
    assertThat(history.points(21_000).values())
        .singleElement()
        .extracting("atMs", "messages", "moves", "restarts", "mailbox", "mailboxMax")
        .containsExactly(20_000L, Map.of("a", 49.0, "b", 1.0), 2L, 4L, 14L, 5L);
  }

  @Test
  void no_percentile_exceeds_the_slowest_call() {
    var nanos = Distribution.of(1_000_000, 50).plus(Distribution.of(4_200_000_000L, 50));
    var cart = new TypeUsage(100, 0, 3, nanos, nanos, Distribution.EMPTY);
    var resources = new Resources(1, 2, 3, 4);
    history.add(
        "a",
        new Usage(
            9,
            resources,
            nanos,
            Distribution.EMPTY,
            Map.of("cart", cart),
            new BudgetStatus(0, 0, 0, 0, List.of()),
            Optional.empty(),
            Optional.empty()),
        20_000);

    var point = history.points(21_000).values().iterator().next();

    assertThat(point.p99()).isBetween(4_000.0, 4_200.0);
    assertThat(point.callerMs()).isEqualTo(new Percentiles(1, 4_196, 4_200));
    assertThat(point.storeWriteMs()).isEqualTo(point.callerMs());
    assertThat(point.storeReadMs()).isNull();
    assertThat(List.of(point.calls(), point.failedCalls())).containsExactly(100L, 3L);
    assertThat(point.resources()).isEqualTo(Map.of("a", resources));
  }

  @Test
  void fifteen_minutes_are_kept() {
    for (long slot = 0; slot < 1_000; slot++) {
      history.add("a", load(slot, 1), (slot + 1) * LoadHistory.SLOT_MILLIS);
    }

    assertThat(history.points(Long.MAX_VALUE)).hasSize(450).containsKey("2000000");
  }

  private static Load load(long slot, long messages) {
    return new Load(slot, messages, 1, 2, 7, 5);
  }
}
