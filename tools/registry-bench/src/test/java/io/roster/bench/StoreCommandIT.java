package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A smoke test of the benchmark on each store. */
@Tag("slow")
class StoreCommandIT {

  private static final String LEFT_BEHIND =
      """
      SELECT (SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'roster%')
        + (SELECT count(*) FROM pg_tables WHERE schemaname = 'public')
      """;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  @Timeout(600)
  @Requires(Requirement.POSTGRES)
  void a_quick_run_measures_every_row_and_leaves_no_table(@TempDir Path logs) throws Exception {
    try (var server = LocalPostgres.start()) {
      var rows = quickRun(logs, "--store=" + server.url());

      assertThat(rows)
          .hasSize(28)
          .allMatch(row -> has(row, "ours") && has(row, "peer") == has(row, "theirs"));
      assertThat(rows).filteredOn(row -> has(row, "met")).hasSize(18);
      assertThat(err.toString() + out).doesNotContain(server.password());
      try (var connection = DriverManager.getConnection(server.url());
          var statement = connection.createStatement();
          var count = statement.executeQuery(LEFT_BEHIND)) {
        assertThat(count.next()).isTrue();
        assertThat(count.getInt(1)).isZero();
      }
    }
  }

  @Test
  @Timeout(300)
  void sqlite_leaves_out_the_peers_that_need_postgresql(@TempDir Path folder) {
    var rows =
        quickRun(folder, "--store=jdbc:sqlite:" + folder.resolve("bench.db"), "--only=caller");

    assertThat(rows).allMatch(row -> has(row, "ours"));
    assertThat(rows)
        .filteredOn(row -> has(row, "theirs"))
        .extracting(row -> row.get("peer").getAsString())
        .containsExactly("plain call + store's statement");
    assertThat(err.toString()).contains("Pekko, batching plugin needs PostgreSQL");
  }

  @Test
  @Timeout(300)
  void the_memory_store_has_a_figure_in_every_row_for_ids(@TempDir Path logs) {
    var rows = quickRun(logs);

    assertThat(rows).hasSize(11).allMatch(row -> has(row, "ours") && !has(row, "theirs"));
  }

  @ParameterizedTest
  @CsvSource({
    "--idle-ids=5000, expected --store with",
    "--ids=0, expected --ids from 100 to",
    "--store=postgres --ids=0, expected --ids from 100 to",
    "--store=jdbc:mysql://db/shop?password=hunter2, expected jdbc:postgresql:"
  })
  void bad_arguments_are_refused_before_anything_starts(String arguments, String message) {
    assertThat(run(List.of(arguments.split(" ")))).isEqualTo(RosterCommand.USAGE);

    assertThat(err.toString()).contains(message).doesNotContain("hunter2").hasLineCount(1);
  }

  private List<JsonObject> quickRun(Path logs, String... more) {
    var arguments = new ArrayList<>(List.of(more));
    arguments.addAll(List.of("--logs=" + logs, "--quick", "--json"));
    arguments.add("--jvm-option=-XX:TieredStopAtLevel=1");
    arguments.add("--jvm-option=-XX:-AlwaysPreTouch");
    JvmLaunch.classCache().forEach(option -> arguments.add("--jvm-option=" + option));

    assertThat(run(arguments)).as(err::toString).isEqualTo(RosterCommand.OK);

    var result = JsonParser.parseString(out.toString().lines().toList().getLast());
    return result.getAsJsonObject().getAsJsonArray("rows").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .toList();
  }

  private static boolean has(JsonObject row, String key) {
    return !row.get(key).isJsonNull();
  }

  private int run(List<String> arguments) {
    var all = new ArrayList<>(List.of("bench", "workers"));
    all.addAll(arguments);
    return Main.run(
        new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
  }
}
