package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResultRowTest {

  private static final Threshold TWICE = new Threshold.Ratio(2);

  @Test
  void a_higher_rate_is_better() {
    assertThat(row(Unit.PER_SECOND, TWICE, 300.0, 100.0).ratio()).isEqualTo(3);
    assertThat(row(Unit.PER_SECOND, TWICE, 300.0, 100.0).met()).isTrue();
    assertThat(row(Unit.PER_SECOND, TWICE, 200.0, 100.0).met()).isTrue();
    assertThat(row(Unit.PER_SECOND, TWICE, 100.0, 100.0).met()).isFalse();
  }

  @Test
  void lower_times_and_sizes_are_better() {
    for (Unit unit : Set.of(Unit.MICROSECONDS, Unit.SECONDS, Unit.BYTES)) {
      assertThat(row(unit, TWICE, 50.0, 100.0).ratio()).isEqualTo(2);
      assertThat(row(unit, TWICE, 50.0, 100.0).met()).isTrue();
      assertThat(row(unit, TWICE, 200.0, 100.0).met()).isFalse();
    }
  }

  @Test
  void a_ratio_has_no_verdict_without_the_peer() {
    var row = row(Unit.PER_SECOND, TWICE, 300.0, null);

    assertThat(row.peer()).isEqualTo("peer");
    assertThat(row.theirs()).isNull();
    assertThat(row.ratio()).isNull();
    assertThat(row.met()).isNull();
  }

  @Test
  void a_bound_needs_no_peer() {
    assertThat(row(Unit.BYTES, new Threshold.AtMost(400), 400.0, null).met()).isTrue();
    assertThat(row(Unit.BYTES, new Threshold.AtMost(400), 401.0, null).met()).isFalse();
    assertThat(row(Unit.PER_SECOND, new Threshold.AtLeast(10), 10.0, null).met()).isTrue();
    assertThat(row(Unit.PER_SECOND, new Threshold.AtLeast(10), 9.0, null).met()).isFalse();
  }

  @Test
  void a_bound_ignores_the_peer() {
    var row = row(Unit.BYTES, new Threshold.AtMost(400), 800.0, 2_400.0);

    assertThat(row.ratio()).isEqualTo(3);
    assertThat(row.met()).isFalse();
  }

  @Test
  void a_failed_measurement_has_no_verdict() {
    var row = row(Unit.BYTES, new Threshold.AtMost(400), null, 2_400.0);

    assertThat(row.ratio()).isNull();
    assertThat(row.met()).isNull();
  }

  @Test
  void without_a_goal_nothing_is_met_or_missed() {
    var row = row(Unit.PER_SECOND, new Threshold.None(), 300.0, 100.0);

    assertThat(row.ratio()).isEqualTo(3);
    assertThat(row.met()).isNull();
  }

  private static ResultRow row(
      Unit unit, Threshold goal, @Nullable Double ours, @Nullable Double theirs) {
    var work = Workload.of("work", unit, _ -> Rounds.of(0)).versus(StubPeer.ABSENT, "key", goal);
    return ResultRow.of(
        work,
        work.comparisons().getFirst(),
        ours == null ? null : Rounds.of(ours),
        theirs == null ? null : Rounds.of(theirs));
  }
}
