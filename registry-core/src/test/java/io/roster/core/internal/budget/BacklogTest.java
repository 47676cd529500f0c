package io.roster.core.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a backlog draws, gives back and reports. */
class BacklogTest {
  private static final int MIB = 1 << 20;

  private final AtomicBoolean isHeapFull = new AtomicBoolean();
  private final ByteBudget budget = new ByteBudget("a", isHeapFull::get, () -> 0);

  BacklogTest() {
    budget.setLimit(100 * MIB);
  }

  private Backlog open(String name) {
    return budget.open("test", () -> name);
  }

  private Backlog with(String name, long bytes) {
    Backlog backlog = open(name);
    backlog.add(bytes);
    return backlog;
  }

  @Test
  void the_budget_counts_what_waits_in_any_order_of_charges_releases_and_closes() {
    record Waiting(int queue, Weight weight, Charge charge) {}
    var random = new Random(1);
    var backlogs = new ArrayList<>(Stream.generate(() -> open("any")).limit(4).toList());
    var waiting = new ArrayList<Waiting>();
    for (int step = 0; step < 2_000; step++) {
      int queue = random.nextInt(backlogs.size());
      int action = random.nextInt(20);
      if (action == 0) {
        backlogs.set(queue, open("any")).close();
        waiting.stream().filter(it -> it.queue == queue).forEach(it -> it.charge.release());
        waiting.removeIf(it -> it.queue == queue);
      } else if (action < 9 && !waiting.isEmpty()) {
        Charge charge = waiting.remove(random.nextInt(waiting.size())).charge;
        charge.release();
        charge.release();
      } else {
        long key = random.nextInt(4);
        var weight =
            new Weight(key * 5 * MIB + random.nextInt(20 * MIB), key * 5 * MIB, key, false);
        waiting.add(new Waiting(queue, weight, backlogs.get(queue).charge(weight)));
      }

      long own =
          waiting.stream().mapToLong(it -> it.weight.bytes() - it.weight.sharedBytes()).sum();
      long shared = waiting.stream().mapToLong(it -> it.weight.sharedBytes()).distinct().sum();
      assertThat(budget.usedBytes()).isEqualTo(own + shared);
      assertThat(backlogs.get(queue).bytes())
          .isEqualTo(
              waiting.stream()
                  .filter(it -> it.queue == queue)
                  .mapToLong(it -> it.charge.bytes())
                  .sum());
    }
    backlogs.forEach(Backlog::close);
    assertThat(budget.overdraftBytes()).isZero();
  }

  @Test
  void a_closed_backlog_draws_nothing() {
    Backlog closed = with("closed", MIB);
    closed.close();

    closed.add(MIB);
    var _ = closed.charge(new Weight(MIB, MIB / 2, 1, false));

    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void only_what_does_not_fit_is_an_overdraft_and_a_release_repays_that_first() {
    Backlog backlog = open("replies");
    Charge fitting = backlog.charge(Weight.ofBytes(60 * MIB));
    Charge beyond = backlog.charge(Weight.ofBytes(20 * MIB));
    assertThat(fitting.isOverdraft()).isFalse();
    assertThat(beyond.isOverdraft()).isTrue();
    assertThat(budget.overdraftBytes()).isEqualTo(beyond.bytes());
    assertThat(backlog.hasRoom(MIB)).as("its own overdraft counts for it").isFalse();

    fitting.release();

    assertThat(budget.overdraftBytes()).isZero();
    assertThat(budget.usedBytes()).isEqualTo(beyond.bytes());
  }

  @Test
  void a_few_first_messages_may_overdraw_and_further_ones_stop_at_the_limit() {
    var _ = with("large", 70 * MIB);

    long taken =
        Stream.generate(() -> open("idle")).limit(20).filter(it -> it.tryAdd(16 * MIB)).count();

    assertThat(budget.overdraftBytes()).isEqualTo(32 * MIB);
    assertThat(taken).isEqualTo(4);
  }

  @Test
  void each_refusal_is_counted_once_for_its_backlog_and_the_node() {
    Backlog full = with("full", 70 * MIB);
    var _ = with("second", MIB);
    var _ = with("small", 32 << 10);
    var message = Weight.ofBytes(10 * MIB);

    assertThat(full.tryAdd(10 * MIB)).isFalse();
    assertThat(full.tryCharge(message)).isNull();
    assertThat(full.offer(message)).isNull();
    full.onRefused();
    budget.onDropped("full");

    assertThat(budget.usage(9))
        .isEqualTo(
            new ByteBudget.Usage(
                100 * MIB,
                71 * MIB + (32 << 10),
                3,
                1,
                List.of(
                    new ByteBudget.Entry("test", "full", 70 * MIB, 3),
                    new ByteBudget.Entry("test", "second", MIB, 0))));
    assertThat(open("other").tryCharge(message)).isNotNull();
  }

  @Test
  void a_named_backlog_exists_only_while_it_is_not_empty() {
    Backlog first = budget.named("requests", "a");
    first.add(2);
    first.release(1);
    first.onRefused();
    assertThat(budget.named("requests", "a")).isSameAs(first);
    assertThat(budget.named("requests", "b")).isNotSameAs(first);

    first.release(1);
    Backlog second = budget.named("requests", "a");
    second.onRefused();

    assertThat(List.of(first, second, budget.named("requests", "a"))).doesNotHaveDuplicates();
  }

  @Test
  void a_full_heap_shrinks_the_limit_towards_its_use_but_not_below_an_eighth() {
    Backlog backlog = with("large", 35 * MIB);
    isHeapFull.set(true);
    assertThat(budget.usage(0).limitBytes()).isEqualTo(50 * MIB);

    backlog.close();

    assertThat(budget.usage(0).limitBytes()).isEqualTo(100 * MIB / 8);
    assertThat(budget.limitBytes()).isEqualTo(100 * MIB / 8);
    assertThat(with("next", 8 * MIB).hasRoom(MIB / 2)).isTrue();
  }

  @Test
  void a_local_message_is_not_refused_while_the_heap_has_room() {
    long limit = Runtime.getRuntime().maxMemory();
    budget.setLimit(limit);
    Backlog full = with("full", limit);

    assertThat(full.offer(new Weight(MIB, 0, 0, true))).isNotNull();
    assertThat(full.offer(new Weight(MIB, 0, 0, false))).isNull();
  }

  @Test
  void an_overdrawn_node_pauses_so_that_its_output_grows_by_a_quarter_of_the_budget_a_second() {
    var pace = new OutputPace(budget);
    pace.onLargeOutput(100 * MIB);
    var _ = with("output", 110 * MIB);
    assertThat(pace.isPaused(false, System::nanoTime)).as("for output that had room").isFalse();

    assertPause(pace, Duration.ofMillis(400), 5 * MIB, 5 * MIB);
    assertPause(pace, Duration.ofSeconds(1), 100 * MIB);
  }

  /** The pause begins between two readings of the clock, however far apart those are. */
  private static void assertPause(OutputPace pace, Duration pause, int... outputs) {
    long before = System.nanoTime();
    IntStream.of(outputs).forEach(pace::onLargeOutput);
    long after = System.nanoTime();

    assertThat(pace.isPaused(false, () -> before + pause.toNanos() - 1)).isTrue();
    assertThat(pace.isPaused(false, () -> after + pause.toNanos())).isFalse();
    assertThat(pace.isPaused(true, () -> before + pause.toNanos()))
        .as("large ones go last")
        .isTrue();
  }
}
