package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.BRIEF;
import static io.roster.testkit.operations.OperatedNodes.BROKEN;
import static io.roster.testkit.operations.OperatedNodes.BUSY;
import static io.roster.testkit.operations.OperatedNodes.eventually;
import static io.roster.testkit.operations.OperatedNodes.get;
import static io.roster.testkit.operations.OperatedNodes.metric;
import static io.roster.testkit.operations.OperatedNodes.request;
import static io.roster.testkit.operations.OperatedNodes.run;
import static io.roster.testkit.operations.OperatedNodes.sqlite;
import static io.roster.testkit.operations.OperatedNodes.use;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.roster.core.identity.Pid;
import io.roster.node.RosterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Routes, commands and metrics of nodes on a SQLite file. */
@Tag("slow")
@Timeout(180)
class StoredWorkersIT {
  private static final String KEEP_A_STATE =
      """
      INSERT INTO roster_kept (cluster, name, id, type, type_key, node, since_millis, base_hash, state)
      SELECT cluster, 'busy/0', 'unsaved', type, type_key, 'b', 0, 0, x'' FROM roster_shards WHERE type = 'busy' LIMIT 1
      """;

  @AutoClose private final OperatedNodes nodes = new OperatedNodes();

  @Test
  void idle_ids_are_counted_at_the_first_request_and_listed_in_pages(@TempDir Path folder)
      throws Exception {
    String store = sqlite(folder.resolve("roster.db"));
    var before = nodes.start("a", store);
    use(before, BRIEF, 1_003);
    before.close();
    var a = nodes.start("a", store);
    assertThat(metric(a, "roster_workers", "idle")).isEqualTo(1_003);
    use(a, BUSY, 2);

    eventually().until(() -> run(a, "members").contains("2 workers running, 1,003 idle"));
    assertThat(metric(a, "roster_workers", "running")).isEqualTo(2);
    eventually().until(() -> metric(a, "roster_names"), names -> names == 2);
    eventually().until(() -> metric(a, "roster_store_up"), up -> up == 1);
    assertThat(metric(a, "roster_store_working")).isEqualTo(1);
    eventually()
        .untilAsserted(
            () ->
                assertThat(run(a, "doctor"))
                    .containsPattern("store +ok +.*roster.db replies; .*1,005"));
    assertThat(get(a, "/picture")).contains("busy/1").doesNotContain("brief/");

    var first = request(a, "GET", "/workers");
    assertThat(JsonParser.parseString(first.body()).getAsJsonArray()).hasSize(1_000);
    assertThat(first.link()).isEqualTo("</workers?after=brief%2F996&limit=1000>; rel=\"next\"");
    var last = request(a, "GET", "/workers?after=brief%2F996&limit=5");
    assertThat(last.body()).contains("brief/997", "\"idle\"", "busy/1", "\"running\"");
    assertThat(last.link()).isNull();
    assertThat(run(a, "workers --after brief/0 --limit 2"))
        .containsPattern("brief/1 +brief +a +- +- +idle")
        .endsWith("There are more workers. Continue with --after brief/10");
    assertThat(run(a, "workers --limit 0")).contains("1 to 10000").endsWith("exit 2");
    for (var query : List.of("limit=0", "limit=10001", "limit=4294967297", "after=%00")) {
      assertThat(request(a, "GET", "/workers?" + query).status()).as(query).isEqualTo(400);
    }

    assertThat(run(a, "workers stop brief/0")).startsWith("stopped brief/0");
    assertThat(run(a, "workers --limit 1")).doesNotContain("brief/0");
    assertThat(run(a, "workers stop brief/0")).contains("no such worker");

    assertThatThrownBy(() -> use(a, BROKEN, 1)).hasMessageContaining("out of order");
    eventually().until(() -> a.view().verdict().line().contains("1 worker cannot start"));
  }

  @Test
  void nodes_meet_without_seeds_and_the_ids_of_a_dead_one_are_idle(@TempDir Path folder)
      throws Exception {
    String store = sqlite(folder.resolve("roster.db"));
    var a = nodes.start("a", store);
    var b = nodes.start("b", store);
    for (var node : List.of(a, b)) {
      eventually().until(() -> get(node, "/picture").contains("\"side\":[\"a\",\"b\"]"));
    }
    use(a, BUSY, 2_500);
    eventually().until(() -> run(a, "members").endsWith("2 nodes are up, 2,500 workers running"));
    eventually().untilAsserted(() -> assertThat(workersInPicture(a)).isBetween(500, 1_000));
    eventually().until(() -> metric(b, "roster_workers", "running") > 0);
    // Workers that are moving to b when it crashes would count as restarted.
    eventually()
        .until(
            () ->
                a.fleet().workers().stream()
                    .allMatch(it -> it.pid().map(Pid::nodeName).equals(it.belongsOn())));

    b.crash();
    eventually().until(() -> a.view().verdict().line().matches("b is dead;.* running, .* idle"));
    assertThat(metric(a, "roster_workers", "missing")).isZero();
    assertThat(run(a, "doctor")).containsPattern("no orphans +ok");
    use(a, BUSY, 2_500);
    eventually()
        .until(
            () -> a.view().verdict().line(),
            line -> line.matches("b is dead, .* restarted elsewhere;.* 2,500 workers running"));
  }

  /** The node reuses its sample of the workers for up to five seconds. */
  private static int workersInPicture(RosterNode node) throws IOException {
    var picture = JsonParser.parseString(get(node, "/picture")).getAsJsonObject();
    var tables = picture.getAsJsonObject("changes").getAsJsonObject("changed");
    return tables.has("workers") ? tables.getAsJsonObject("workers").size() : 0;
  }

  @Test
  void a_state_that_is_set_aside_shows_until_it_is_discarded(@TempDir Path folder)
      throws Exception {
    String store = sqlite(folder.resolve("roster.db"));
    var a = nodes.start("a", store);
    use(a, BUSY, 1);
    try (var connection = DriverManager.getConnection(store);
        var statement = connection.createStatement()) {
      statement.execute("PRAGMA busy_timeout = 60000");
      statement.execute(KEEP_A_STATE);
    }

    eventually().until(() -> a.view().verdict().headline().startsWith("1 state is set aside"));
    assertThat(metric(a, "roster_kept_states")).isEqualTo(1);
    assertThat(run(a, "workers accept-loss")).contains("got: a database").endsWith("exit 1");

    assertThat(run(a, "conflicts discard busy/0 unsaved")).isEqualTo("discarded");
    eventually().until(() -> a.view().verdict().level().equals("good"));
    assertThat(metric(a, "roster_kept_states")).isZero();
  }
}
