package io.roster.node.cli.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.AdminServer;
import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.admin.NodeView.KeptStateRow;
import io.roster.node.admin.RouteTable;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConflictsCommandIT {

  private static AdminServer node;

  @BeforeAll
  static void start() throws IOException {
    var routes = new RouteTable();
    routes.get(
        "/conflicts",
        _ -> List.of(new ConflictRow("orders", "<a#1.1>", List.of("<b#1.1>"), "older", 2, 0)));
    routes.get("/kept-states", _ -> List.of(new KeptStateRow("été/1", "c0ffee", "b", 0, 120)));
    routes.get(
        "/kept-states/{worker}/{id}",
        request -> Map.of("state", Map.of("of", request.segment("worker"))));
    routes.delete(
        "/kept-states/{worker}/{id}", request -> Map.of("discarded", request.segment("id")));
    node = AdminServer.start(NodeOptions.loopback("a"), routes);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void names_and_kept_states_are_shown_with_what_to_do() {
    assertThat(run()).contains("orders", "<b#1.1>", "été/1", "c0ffee", "120", "read|discard");
  }

  @Test
  void json_has_both_on_one_line() {
    assertThat(run("--json").strip())
        .startsWith("{\"names\":[{\"name\":\"orders\"")
        .contains("\"states\":[{\"worker\":\"été/1\"")
        .doesNotContain("\n");
  }

  @Test
  void a_kept_state_is_read_and_discarded() {
    assertThat(run("read", "été/1", "c0ffee").strip()).isEqualTo("{\"of\":\"été/1\"}");
    assertThat(run("discard", "été/1", "c0ffee", "--json")).contains("c0ffee");
  }

  @Test
  void one_of_the_two_lists_can_be_selected() {
    assertThat(run("--only", "names")).contains("orders").doesNotContain("c0ffee");
    assertThat(run("--only", "states")).contains("c0ffee").doesNotContain("orders");
    assertThat(run("--after", "1")).contains("expected --only names or --only states");
  }

  private static String run(String... args) {
    var out = new StringWriter();
    var all = new ArrayList<>(List.of("conflicts"));
    all.addAll(List.of(args));
    all.addAll(List.of("--admin", "127.0.0.1:" + node.port()));
    Main.run(new PrintWriter(out), new PrintWriter(out), all.toArray(String[]::new));
    return out.toString();
  }
}
