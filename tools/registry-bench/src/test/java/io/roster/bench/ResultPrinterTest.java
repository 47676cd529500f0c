package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResultPrinterTest {

  private static final Workload CALL = Workload.rate("call 1→1", _ -> Rounds.of(0));

  @Test
  void a_ratio_is_printed_as_the_goal() {
    var row =
        row(CALL.versus(StubPeer.ABSENT, "call", 1.5), Rounds.of(900, 200, 300), Rounds.of(100));

    assertThat(ResultPrinter.json(new Suite.Result("local", List.of(row), List.of())))
        .isEqualTo(
            "{\"suite\":\"local\",\"rows\":[{\"work\":\"call 1→1\",\"unit\":\"1/s\",\"ours\":300.0,"
                + "\"oursLowest\":200.0,\"oursHighest\":900.0,\"oursRounds\":3,"
                + "\"peer\":\"peer\",\"theirs\":100.0,"
                + "\"theirsLowest\":100.0,\"theirsHighest\":100.0,\"theirsRounds\":1,"
                + "\"ratio\":3.0,\"goal\":1.5,\"met\":true}]}");
  }

  @Test
  void the_values_of_a_missing_peer_are_null() {
    var row = row(CALL.versus(StubPeer.ABSENT, "call", 1.5), Rounds.of(900, 200, 300), null);

    assertThat(ResultPrinter.json(new Suite.Result("local", List.of(row), List.of())))
        .endsWith("\"peer\":\"peer\",\"theirs\":null,\"ratio\":null,\"goal\":1.5,\"met\":null}]}");
  }

  @Test
  void a_bound_replaces_the_goal_key() {
    var atMost = row(CALL.withGoal(new Threshold.AtMost(400)), Rounds.of(900, 200, 300), null);
    var atLeast = row(CALL.withGoal(new Threshold.AtLeast(400)), Rounds.of(900, 200, 300), null);

    assertThat(ResultPrinter.json(new Suite.Result("local", List.of(atMost, atLeast), List.of())))
        .contains("\"peer\":null,\"theirs\":null,\"ratio\":null,\"atMost\":400.0,\"met\":true}")
        .contains("\"atLeast\":400.0,\"met\":false}")
        .doesNotContain("goal");
  }

  @Test
  void the_table_has_the_median_the_range_and_the_number_of_rounds() {
    var row = row(CALL.versus(StubPeer.ABSENT, "call", 1.5), Rounds.of(9, 2, 3), Rounds.of(1));
    var out = new StringWriter();

    ResultPrinter.print(
        new Suite.Result("local", List.of(row), List.of()), new PrintWriter(out), false);

    assertThat(out.toString()).containsIgnoringWhitespaces("3.00 (2.00–9.00) 3 peer 1.00 1 3.00");
  }

  @Test
  void the_first_minute_of_both_sides_is_printed() throws Exception {
    Rounds theirs = ResultLines.parse("figure\tcall\t8;5 7").get("call");
    var row =
        row(
            CALL.versus(StubPeer.ABSENT, "call"),
            Rounds.of(9).withFirstMinute(Rounds.of(2)),
            theirs);
    var out = new StringWriter();

    ResultPrinter.print(
        new Suite.Result("local", List.of(row), List.of()), new PrintWriter(out), true);

    assertThat(out.toString())
        .containsIgnoringWhitespaces("in the first minute 1/s 2.00 1 peer 6.00 (5.00–7.00) 2")
        .contains("\"theirs\":8.0", "\"oursFirstMinute\":2.0", "\"theirsFirstMinute\":6.0");
  }

  private static ResultRow row(Workload work, @Nullable Rounds ours, @Nullable Rounds theirs) {
    return ResultRow.of(work, work.comparisons().getFirst(), ours, theirs);
  }
}
