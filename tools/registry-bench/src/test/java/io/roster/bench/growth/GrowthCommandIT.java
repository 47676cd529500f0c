package io.roster.bench.growth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class GrowthCommandIT {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  @Tag("slow")
  @Timeout(1_200)
  void every_row_has_the_right_result_at_a_tiny_size_in_both_modes() {
    int code = run("--size=1 --millis=0 --limit=300 --json");

    assertThat(code).as(err::toString).isEqualTo(RosterCommand.OK);
    var rows = GrowthTable.SECTIONS.stream().flatMap(section -> section.rows().stream());
    assertThat(printed("rows")).hasSize(rows.mapToInt(row -> row.needsVoters() ? 1 : 2).sum());
  }

  /** The rows repeat for longer than their limit. */
  @Test
  @Tag("slow")
  @Timeout(600)
  void a_row_that_does_not_end_fails_the_command_and_the_next_row_still_runs() {
    int code = run("--only=awaitAll --only=codec --mode=plain --millis=60000 --limit=1 --json");

    assertThat(code).isEqualTo(RosterCommand.FAILED);
    assertThat(printed("failures"))
        .map(JsonElement::getAsString)
        .satisfiesExactly(
            first -> assertThat(first).contains("awaitAll", "no result within 1 s"),
            second -> assertThat(second).contains("codec", "no result within 1 s"));
  }

  @Test
  void no_two_rows_have_the_same_title() {
    assertThat(run("--list")).isEqualTo(RosterCommand.OK);

    assertThat(out.toString().lines()).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void a_word_that_selects_no_row_is_refused() {
    assertThat(run("--only=codec --only=nothing")).isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains("got: nothing");
  }

  @Test
  void the_worse_of_time_and_memory_decides() {
    var small = new Spent(2, 1_000);

    assertThat(result(small, new Spent(30, 15_000)).isMet()).isTrue();
    assertThat(result(small, new Spent(31, 15_000)).isMet()).isFalse();
    assertThat(result(small, new Spent(30, 15_001)).isMet()).isFalse();
  }

  private static GrowthResult result(Spent small, Spent large) {
    return new GrowthResult("work", GrowthRun.Mode.PLAIN, 1, small, large);
  }

  private int run(String options) {
    String[] arguments = ("bench growth " + options).split(" ");
    return Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
  }

  private List<JsonElement> printed(String key) {
    return JsonParser.parseString(out.toString()).getAsJsonObject().getAsJsonArray(key).asList();
  }
}
