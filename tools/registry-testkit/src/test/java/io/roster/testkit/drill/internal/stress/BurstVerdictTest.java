package io.roster.testkit.drill.internal.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.internal.stress.BurstVerdict.Calls;
import io.roster.testkit.drill.internal.stress.BurstVerdict.Row;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BurstVerdictTest {
  private static final Tally ALL = new Tally(200, 200);
  private static final Calls QUICK = new Calls(50, 999, List.of());
  private static final Row REFUSED = row(Burst.REPLIES, new Tally(1, 200), QUICK);

  private static Row row(Burst burst, Tally tally, Calls calls) {
    return new Row(burst, tally, 1_500, calls, 0, List.of());
  }

  @Test
  void a_burst_may_be_refused_in_part() {
    var verdict = new BurstVerdict(List.of(REFUSED));

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.missedTimes()).isEmpty();
    assertThat(verdict.table().lines()).hasSize(3).last().asString().contains("replies", "| ok ");
  }

  static Stream<Row> corrupted() {
    return Stream.of(
        new Row(Burst.EXITS, ALL, 1_500, QUICK, 1, List.of()),
        new Row(Burst.EXITS, ALL, 1_500, QUICK, 0, List.of("the bystander lost its lock")),
        row(Burst.EXITS, ALL, new Calls(50, 10, List.of("Overloaded"))),
        row(Burst.EXITS, new Tally(199, 200), QUICK),
        row(Burst.BODIES, new Tally(0, 200), QUICK));
  }

  @ParameterizedTest
  @MethodSource("corrupted")
  void each_harm_is_a_violation_of_its_burst(Row row) {
    var verdict = new BurstVerdict(List.of(REFUSED, row));

    assertThat(verdict.violations()).singleElement().asString().startsWith(row.burst() + ": ");
    assertThat(verdict.toJson().getLast().toString()).contains("\"result\":\"failed\"");
  }

  @Test
  void a_call_of_a_second_is_only_late() {
    var verdict = new BurstVerdict(List.of(row(Burst.PAGES, ALL, new Calls(50, 1_000, List.of()))));

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.missedTimes())
        .containsExactly("pages: a call of the bystander took 1000 ms");
  }
}
