package io.roster.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.roster.core.identity.NodeName;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.Symptom;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the alert rules and the dashboard with promtool and against a real node. */
@Timeout(120)
class MonitoringIT {

  private static final Path ALERTS = Path.of("monitoring/alerts.yml");
  private static final Path DASHBOARD = Path.of("monitoring/grafana-dashboard.json");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** A metric and its label matchers. */
  private static final Pattern SELECTOR =
      Pattern.compile("((?:roster|jvm|process)_\\w+)(\\{.*?})?");

  /** A matcher with a fixed value, as opposed to a variable of the dashboard. */
  private static final Pattern MATCHER = Pattern.compile("\\w+=\"\\w+\"");

  record Ping(ReplyTo<Integer> replyTo) {}

  static final class Pinged implements Worker<Integer, Ping> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Ping ping, Integer count) {
      ping.replyTo().reply(count);
      return Next.proceed(count + 1);
    }
  }

  @Test
  void a_node_exports_every_metric_and_label_value_that_a_query_selects(@TempDir Path folder)
      throws Exception {
    var selectors = queries().stream().flatMap(query -> SELECTOR.matcher(query).results()).toList();
    var options = NodeOptions.loopback("a").withStore("memory");
    var series = new ArrayList<>(scrape(options.withQuorum("a").withDataDirectory(folder)));
    series.addAll(scrape(options.withStore("jdbc:sqlite:" + folder.resolve("roster.db"))));

    assertThat(selectors)
        .hasSizeGreaterThan(30)
        .filteredOn(selector -> series.stream().noneMatch(line -> selects(selector, line)))
        .map(MatchResult::group)
        .isEmpty();
  }

  @Test
  @Requires(Requirement.PROMTOOL)
  void prometheus_accepts_the_configuration_and_the_alerts_fire_as_specified() throws Exception {
    Program.run("promtool", "check", "config", "--syntax-only", "monitoring/prometheus.yml");
    Program.run("promtool", "check", "config", "--syntax-only", "monitoring/services.yml");
    Program.run("promtool", "test", "rules", "src/test/resources/alerts-test.yml");
  }

  @Test
  @Requires(Requirement.PROMTOOL)
  void prometheus_parses_every_query(@TempDir Path folder) throws Exception {
    var rules =
        queries().stream()
            .map(query -> query.replace("$__rate_interval", "1m"))
            .map(query -> Map.of("record", "query", "expr", query))
            .toList();
    var file = folder.resolve("rules.json");
    new ObjectMapper()
        .writeValue(
            file.toFile(), Map.of("groups", List.of(Map.of("name", "all", "rules", rules))));

    Program.run("promtool", "check", "rules", "--lint=none", file.toString());
  }

  private static List<String> queries() throws IOException {
    var queries =
        new ArrayList<>(new YAMLMapper().readTree(ALERTS.toFile()).findValuesAsText("expr"));
    queries.addAll(new ObjectMapper().readTree(DASHBOARD.toFile()).findValuesAsText("expr"));
    return queries;
  }

  private static boolean selects(MatchResult selector, String series) {
    return series.startsWith(selector.group(1) + "{")
        && MATCHER.matcher(selector.group()).results().allMatch(it -> series.contains(it.group()));
  }

  private static List<String> scrape(NodeOptions options) throws Exception {
    var type = WorkerType.perId("pinged", Pinged.class, _ -> new Pinged());
    try (var node = RosterNode.start(options, type)) {
      assertThat(node.awaitReady(TIMEOUT)).isTrue();
      node.worker(type, "one").call(Ping::new, TIMEOUT).orElseThrow();
      var sick = Map.of(new NodeName("b"), Set.of(Symptom.NO_UDP));
      SickNodes.of(node.system()).publish(new Diagnosis(sick, Set.of()));
      var admin = AdminClient.local(HostPort.of(node.adminAddress()));
      return await()
          .atMost(TIMEOUT)
          .until(
              () -> scrape(admin),
              lines ->
                  lines.contains(
                      "roster_member_sick{member=\"b\",node=\"a\",symptom=\"no_udp\"} 1.0"));
    }
  }

  private static List<String> scrape(AdminClient admin) throws IOException {
    var request = URI.create(admin.address() + "/metrics").toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + admin.token());
    try (var body = request.getInputStream()) {
      return new String(body.readAllBytes(), UTF_8).lines().toList();
    }
  }
}
