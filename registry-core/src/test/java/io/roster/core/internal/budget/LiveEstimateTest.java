package io.roster.core.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.internal.budget.LiveEstimate.Sample;
import org.junit.jupiter.api.Test;

/** The heap has 100 bytes. */
class LiveEstimateTest {

  private final LiveEstimate estimate = new LiveEstimate(100);
  private long fulls;
  private long cycles;

  @Test
  void garbage_that_g1_frees_after_its_cleanup_pause_is_not_alive() {
    for (int i = 0; i < 5; i++) {
      assertThat(look(80)).isLessThanOrEqualTo(42);
      assertThat(cycle(84)).as("at Remark").isLessThanOrEqualTo(42);
      assertThat(cycle(86)).as("at Cleanup").isLessThanOrEqualTo(42);
      assertThat(look(42)).as("after the mixed collections").isLessThanOrEqualTo(42);
    }
  }

  @Test
  void what_was_allocated_during_one_concurrent_cycle_is_not_alive() {
    for (long left : new long[] {40, 45, 85, 80, 41, 88, 43}) {
      assertThat(cycle(left)).isLessThanOrEqualTo(45);
    }
  }

  @Test
  void what_three_cycles_leave_is_alive() {
    var _ = cycle(78);
    var _ = cycle(80);

    assertThat(cycle(79)).isEqualTo(78);
  }

  @Test
  void a_cycle_that_ends_on_a_nearly_exhausted_heap_counts_at_once() {
    assertThat(cycle(93)).isEqualTo(93);
  }

  @Test
  void a_full_collection_counts_at_once_and_later_garbage_does_not() {
    fulls++;

    assertThat(look(40)).isEqualTo(40);
    assertThat(look(95)).isEqualTo(40);
  }

  @Test
  void freed_memory_counts_at_once() {
    fulls++;
    var _ = look(80);

    assertThat(look(30)).isEqualTo(30);
  }

  @Test
  void after_a_release_only_new_collections_count() {
    fulls++;
    var _ = look(80);

    estimate.forget();

    assertThat(look(80)).isZero();
    assertThat(cycle(80)).isZero();
  }

  private long cycle(long bytes) {
    cycles++;
    return look(bytes);
  }

  private long look(long bytes) {
    return estimate.after(new Sample(fulls, cycles, bytes, bytes));
  }
}
