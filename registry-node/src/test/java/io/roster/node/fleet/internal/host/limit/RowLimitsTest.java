package io.roster.node.fleet.internal.host.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RowLimitsTest {
  private static final long HEAP = 1 << 20;
  private final RowLimits limits = new RowLimits(() -> HEAP);

  @Test
  void only_the_type_that_the_store_is_behind_waits_and_a_burst_yields_to_its_other_workers() {
    var woken = new ArrayList<String>();
    limits.addUnstored("large", HEAP);
    assertThat(limits.mayServe("large", true, () -> woken.add("burst"))).isFalse();
    assertThat(limits.mayServe("large", false, () -> woken.add("small"))).isFalse();
    assertThat(limits.mayServe("other", true, () -> woken.add("other"))).isTrue();

    limits.addUnstored("large", HEAP / 20 - HEAP);
    assertThat(woken).containsExactly("small");

    limits.addUnstored("large", -HEAP / 20);
    assertThat(woken).containsExactly("small", "burst");
    assertThat(limits.mayServe("large", true, () -> {})).isTrue();
  }

  @Test
  void a_worker_that_has_ended_leaves_both_lines() {
    var woken = new ArrayList<String>();
    Runnable ended = () -> woken.add("ended");
    limits.addUnstored("large", HEAP);
    assertThat(limits.mayServe("large", false, ended)).isFalse();
    assertThat(limits.mayServe("large", true, ended)).isFalse();
    assertThat(limits.mayServe("large", true, () -> woken.add("running"))).isFalse();

    limits.forget("large", ended);
    limits.addUnstored("large", -HEAP);

    assertThat(woken).containsExactly("running");
  }

  @Test
  void a_worker_is_woken_if_the_store_catches_up_while_it_joins_the_line() {
    var duringCheck = new ArrayDeque<Runnable>();
    var racing =
        new RowLimits(
            () -> {
              Optional.ofNullable(duringCheck.poll()).ifPresent(Runnable::run);
              return HEAP;
            });
    var woken = new ArrayList<String>();
    racing.addUnstored("large", HEAP);
    duringCheck.add(() -> racing.addUnstored("large", -HEAP));

    assertThat(racing.mayServe("large", false, () -> woken.add("late"))).isFalse();

    assertThat(woken).containsExactly("late");
  }

  @Test
  void a_heap_full_of_sends_and_timers_refuses_only_the_large_ones() {
    assertThat(limits.refuseWork(HEAP)).isEmpty();

    limits.addWork(HEAP);

    assertThat(limits.refuseWork(HEAP)).isPresent();
    assertThat(limits.refuseWork(1_000)).isEmpty();
  }
}
