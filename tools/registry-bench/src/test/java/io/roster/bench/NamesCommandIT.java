package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A smoke test of the benchmarks of names. */
@Tag("slow")
class NamesCommandIT {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  @Timeout(600)
  void a_quick_run_has_a_figure_in_every_row(@TempDir Path logs) {
    // The other groups fail if a registration times out, which depends on the machine.
    var arguments =
        new ArrayList<>(List.of("--only=lists,heap,growth,lookup,kill,join", "--names=1000"));
    arguments.addAll(List.of("--quick", "--json", "--logs=" + logs));
    arguments.addAll(List.of("--jvm-option=-XX:TieredStopAtLevel=1", "--jvm-option=-Xmx256m"));

    assertThat(run(arguments)).as(err::toString).isEqualTo(RosterCommand.OK);

    assertFigures(18);
  }

  @Test
  @Timeout(600)
  @EnabledOnOs(OS.LINUX)
  void the_start_of_new_voters_has_a_figure_in_every_row(@TempDir Path logs) {
    var arguments = new ArrayList<>(List.of("--only=start/declared new", "--peers=none"));
    arguments.addAll(List.of("--quick", "--json", "--logs=" + logs));
    arguments.add("--jvm-option=-XX:TieredStopAtLevel=1");

    assertThat(run(arguments)).as(err::toString).isEqualTo(RosterCommand.OK);

    assertFigures(6);
  }

  /** The command fails unless each name has one owner after each step. */
  @Test
  @Timeout(900)
  @Requires(Requirement.NETNS)
  void five_nodes_come_through_a_split_and_a_restart_with_and_without_voters() {
    var arguments = List.of("--nodes=5", "--names=100", "--preset=wan", "--quick", "--json");

    assertThat(run("split", arguments)).as(err::toString).isEqualTo(RosterCommand.OK);

    assertFigures(34);
  }

  @Test
  void too_few_names_are_refused_before_anything_starts() {
    assertThat(run(List.of("--names=5"))).isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains("expected --names from 1000 to").hasLineCount(1);
  }

  @Test
  void a_folder_that_is_no_trained_archive_is_refused(@TempDir Path folder) {
    assertThat(run(List.of("--archive=" + folder))).isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains("'roster --train'").hasLineCount(1);
  }

  private void assertFigures(int rows) {
    var result = JsonParser.parseString(out.toString().lines().toList().getLast());
    assertThat(result.getAsJsonObject().getAsJsonArray("rows").asList())
        .map(JsonElement::getAsJsonObject)
        .hasSize(rows)
        .noneMatch(row -> row.get("ours").isJsonNull());
  }

  private int run(List<String> arguments) {
    return run("names", arguments);
  }

  private int run(String suite, List<String> arguments) {
    var all = new ArrayList<>(List.of("bench", suite));
    all.addAll(arguments);
    return Main.run(
        new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
  }
}
