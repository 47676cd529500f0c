package io.roster.node.admin.picture;

import static io.roster.node.common.internal.meters.Distribution.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.picture.AdminFrame.Resources;
import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.admin.picture.TypeHistory.Figures;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TypeHistoryTest {

  private static final TypeUsage TEN_CALLS =
      new TypeUsage(10, 1, 2, Distribution.of(5_000, 10), EMPTY, Distribution.of(300, 1));

  private final TypeHistory history = new TypeHistory();

  @Test
  void a_minute_of_all_nodes_adds_up_and_fifteen_minutes_are_kept() {
    for (long slot = 0; slot < 1_000; slot++) {
      add(slot, Map.of("cart", TEN_CALLS));
      add(slot, Map.of("cart", TEN_CALLS, "room", TEN_CALLS));
    }

    assertThat(history.lastMinute("cart", 2_001_000))
        .extracting(Figures::calls, Figures::failedCalls, Figures::failures)
        .containsExactly(600L, 120L, 60L);
    assertThat(history.points("room", 2_001_000))
        .hasSizeBetween(450, 451)
        .allMatch(point -> point.calls() == 10);
  }

  @Test
  void an_idle_type_keeps_only_the_last_sizes_of_its_states() {
    add(0, Map.of("cart", TEN_CALLS));
    add(40, Map.of());

    assertThat(history.lastMinute("cart", 83_000))
        .isEqualTo(new Figures(82_000, 0, 0, 0, 0, null, null, new Percentiles(300, 300, 300)));
    assertThat(history.points("cart", 83_000)).map(Figures::calls).containsExactly(10L, 0L);
  }

  private void add(long slot, Map<String, TypeUsage> types) {
    var usage =
        new Usage(
            slot,
            new Resources(1, 2, 3, 4),
            EMPTY,
            EMPTY,
            types,
            new BudgetStatus(0, 0, 0, 0, List.of()),
            Optional.empty(),
            Optional.empty());
    history.add(usage, (slot + 1) * LoadHistory.SLOT_MILLIS);
  }
}
