package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A smoke test of the rows that share a cluster. */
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

    var result = JsonParser.parseString(out.toString().lines().toList().getLast());
    assertThat(result.getAsJsonObject().getAsJsonArray("rows").asList())
        .map(JsonElement::getAsJsonObject)
        .hasSize(18)
        .noneMatch(row -> row.get("ours").isJsonNull());
  }

  @Test
  void too_few_names_are_refused_before_anything_starts() {
    assertThat(run(List.of("--names=5"))).isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains("expected --names from 1000 to").hasLineCount(1);
  }

  private int run(List<String> arguments) {
    var all = new ArrayList<>(List.of("bench", "names"));
    all.addAll(arguments);
    return Main.run(
        new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
  }
}
