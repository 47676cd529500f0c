package io.roster.core.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteBudgetTest {
  private static final int MIB = 1 << 20;

  private final AtomicBoolean isHeapFull = new AtomicBoolean();
  private long nowNanos;
  private final ByteBudget budget = new ByteBudget("a", isHeapFull::get, () -> nowNanos);

  record Box(Object content) {}

  ByteBudgetTest() {
    budget.setLimit(100 * MIB);
  }

  private Backlog open(String name) {
    return budget.open("test", () -> name);
  }

  private Backlog fill(String name) {
    Backlog backlog = open(name);
    while (backlog.tryAdd(100_000)) {
      assertThat(budget.isExhausted()).isFalse();
    }
    return backlog;
  }

  @Test
  void the_largest_backlog_is_refused_first() {
    Backlog large = fill("large");
    Backlog next = fill("next");

    assertThat(large.bytes()).isBetween(70L * MIB, 72L * MIB);
    assertThat(next.bytes()).isGreaterThan(5L * MIB);
    assertThat(budget.usage(1).largest())
        .containsExactly(new ByteBudget.Entry("test", "large", large.bytes(), 1));
  }

  @Test
  void any_number_of_backlogs_stays_within_the_limit_and_leaves_room_for_a_small_one() {
    for (int i = 0; i < 5_000; i++) {
      var _ = fill("slow");
    }

    assertThat(budget.usedBytes()).isLessThan(budget.limitBytes());
    assertThat(open("small").tryAdd(10_000)).isTrue();
  }

  @Test
  void one_message_of_any_size_fits_beside_a_full_backlog() {
    var _ = fill("large");
    Backlog other = open("other");

    assertThat(other.tryAdd(200 * MIB)).isTrue();
    assertThat(other.tryAdd(1)).isFalse();
  }

  @Test
  void an_overdraft_takes_no_room_from_others() {
    Backlog large = fill("large");
    large.add(60 * MIB);

    assertThat(fill("other").bytes()).isGreaterThan(5L * MIB);
  }

  @ParameterizedTest(name = "{0} MiB overdrawn")
  @ValueSource(ints = {110, 140, 165, 199})
  void backlogs_and_overdrafts_together_stay_below_twice_the_limit(int overdrawn) {
    open("replies").add((long) overdrawn * MIB);

    for (int i = 0; i < 50; i++) {
      var _ = fill("slow");
    }

    assertThat(budget.usedBytes()).isBetween(170L * MIB, 200L * MIB);
  }

  @Test
  void an_exhausted_budget_takes_only_small_backlogs_until_the_overdraft_is_repaid() {
    Backlog replies = open("replies");
    replies.add(200L * MIB);
    assertThat(budget.isExhausted()).isFalse();

    assertThat(open("small").tryAdd(ByteBudget.SMALL_BYTES)).isTrue();
    assertThat(budget.isExhausted()).isTrue();
    assertThat(open("larger").tryAdd(ByteBudget.SMALL_BYTES + 1)).isFalse();

    replies.release(100L * MIB);
    assertThat(fill("large").bytes()).isGreaterThan(69L * MIB);
  }

  @Test
  void a_full_heap_stops_the_growth_until_it_has_room_again() {
    Backlog large = open("large");
    large.add(30 * MIB);

    isHeapFull.set(true);
    assertThat(large.hasRoom(MIB)).isFalse();
    assertThat(open("other").hasRoom(MIB)).isTrue();
    isHeapFull.set(false);
    nowNanos += 1_000_000_000L;
    assertThat(large.hasRoom(MIB)).isTrue();
    assertThat(large.hasRoom(20 * MIB)).isFalse();
    nowNanos += 9_000_000_000L;
    assertThat(large.hasRoom(20 * MIB)).isTrue();
  }

  @Test
  void a_shared_object_counts_once_until_its_last_message_is_gone() {
    var shared = new byte[MIB];
    Charge first = open("first").charge(Weight.of(new Box(shared)));
    Backlog second = open("second");
    var _ = second.charge(Weight.of(new Box(shared)));

    assertThat(budget.usedBytes() / MIB).isOne();
    first.release();
    assertThat(budget.usedBytes() / MIB).isOne();
    second.close();
    assertThat(budget.usedBytes()).isZero();
    assertThat(budget.usage(9).largest()).isEmpty();
  }

  @Test
  void large_output_delays_handlers_only_while_the_budget_is_overdrawn() {
    var pace = new OutputPace(budget);
    long before = System.nanoTime();
    Backlog output = open("output");
    output.add(110 * MIB);
    assertThat(pace.isPaused(false, () -> before)).isFalse();

    pace.onLargeOutput(10 * MIB);
    assertThat(pace.isPaused(false, () -> before)).isTrue();
    output.release(20 * MIB);
    assertThat(pace.isPaused(true, () -> before)).isFalse();
  }

  @Test
  void a_dropped_message_is_counted_and_its_receiver_is_logged() {
    var isLogged = new AtomicBoolean();
    var receiver =
        new Object() {
          @Override
          public String toString() {
            isLogged.set(true);
            return "slow";
          }
        };

    budget.onDropped(receiver);
    budget.onDropped(receiver);

    assertThat(budget.usage(0).dropped()).isEqualTo(2);
    assertThat(isLogged).isTrue();
  }

  @Test
  void a_disconnected_client_is_counted_and_silences_no_other_warning() {
    var logged = new ArrayList<String>();

    budget.onDisconnected("slow");
    budget.warn("closed the link to", () -> String.valueOf(logged.add("b")));

    assertThat(budget.disconnected()).isOne();
    assertThat(logged).containsExactly("b");
  }

  @Test
  void the_default_limit_leaves_room_for_overdrafts_on_the_heap() {
    long heap = Runtime.getRuntime().maxMemory();

    assertThat(new ByteBudget("a", () -> false, () -> 0).limitBytes())
        .isBetween(heap / 8, heap / 3);
  }

  @Test
  void the_estimate_follows_records_and_collections() {
    List<Box> many = Stream.generate(() -> new Box("x".repeat(1_000))).limit(1_000).toList();

    assertThat(Weight.of(new Box(Map.of("key", many))).bytes()).isBetween(1_000_000L, 1_200_000L);
  }

  @Test
  void cycles_and_repetitions_do_not_inflate_the_estimate() {
    var cycle = new ArrayList<Object>();
    Stream.generate(() -> new Box(cycle)).limit(1_000).forEach(cycle::add);

    assertThat(Weight.of(cycle).bytes()).isLessThan(100_000);
    assertThat(Weight.of(Collections.nCopies(1_000, new byte[50_000])).bytes()).isLessThan(100_000);
  }
}
