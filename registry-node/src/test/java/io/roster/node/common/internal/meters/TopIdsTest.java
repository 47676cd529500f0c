package io.roster.node.common.internal.meters;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.meters.NotableIds.Busy;
import io.roster.node.common.internal.meters.NotableIds.Failing;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.MapAssert;
import org.junit.jupiter.api.Test;

class TopIdsTest {

  private static final ProcessName HOT = new ProcessName("cart/hot");

  private final TopIds ids = new TopIds(1);

  /** Includes the workers that {@code top} omits, because they take memory too. */
  private MapAssert<Object, Object> assertThatHeld() {
    return assertThat(ids).extracting("held", InstanceOfAssertFactories.MAP);
  }

  @Test
  void a_busy_id_is_found_among_a_million_with_bounded_memory() {
    for (int slot = 0; slot < 20; slot++) {
      for (int i = 0; i < 50_000; i++) {
        ids.add(new ProcessName("cart/" + (slot * 50_000 + i)));
        // Not at the start of a slot, where every id is admitted.
        if (i >= 1_000 && i % 4 == 0) {
          ids.add(HOT);
        }
      }
      assertThatHeld().hasSizeLessThanOrEqualTo(TopIds.KEPT_MAX + TopIds.ADMISSIONS_MAX);
      ids.endSlot();
    }

    assertThat(ids.top(1).getFirst().worker()).isEqualTo(HOT);
    assertThat(ids.top(1).getFirst().count()).isBetween(12_250L, 20 * 12_250L);
  }

  @Test
  void few_ids_are_counted_exactly_until_they_leave_the_window() {
    ids.add(HOT, () -> "first");
    ids.add(HOT, () -> "second");
    for (int slot = 0; slot < 30; slot++) {
      ids.endSlot();
    }
    assertThat(ids.top(5)).map(it -> it.count() + " " + it.error()).containsExactly("2 second");

    ids.endSlot();

    assertThatHeld().isEmpty();
  }

  @Test
  void a_burst_of_single_events_does_not_displace_the_id_with_the_most() {
    for (int slot = 0; slot < 20; slot++) {
      if (slot % 4 == 0) {
        ids.add(HOT);
      }
      ids.endSlot();
    }

    for (int i = 0; i < 400; i++) {
      ids.add(new ProcessName("cart/" + i));
      if (i % 100 == 99) {
        ids.endSlot();
      }
    }

    assertThat(ids.top(1)).map(TopIds.Counted::worker).containsExactly(HOT);
  }

  @Test
  void measuring_a_call_allocates_nothing() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var durations = new DistributionRecorder();
    int calls = 200_000;
    ids.add(HOT);
    durations.record(1);

    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < calls; i++) {
      ids.add(HOT);
      durations.record(i);
    }

    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / calls).isZero();
  }

  @Test
  void the_ids_of_several_nodes_add_up_and_keep_the_latest_error() {
    var a =
        new NotableIds(
            List.of(new Busy("x", 5), new Busy("y", 4)),
            List.of(new Failing("x", 2, 0, "new", 9), new Failing("y", 3, 0, "other", 1)));
    var b = new NotableIds(List.of(new Busy("y", 3)), List.of(new Failing("x", 2, 1, "old", 8)));

    assertThat(NotableIds.merge(List.of(a, b), 1))
        .isEqualTo(
            new NotableIds(List.of(new Busy("y", 7)), List.of(new Failing("x", 4, 1, "new", 9))));
  }
}
