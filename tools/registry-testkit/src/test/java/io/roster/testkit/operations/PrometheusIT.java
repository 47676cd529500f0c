package io.roster.testkit.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus with the guide's configuration. A node's admin port plays the services. */
@Tag("slow")
@Requires(Requirement.PROMETHEUS)
@Timeout(600)
class PrometheusIT {
  private static final Path CONFIG = Path.of("../../deploy/monitoring/services.yml");
  private static final ConditionFactory EVENTUALLY =
      await().atMost(Duration.ofMinutes(2)).ignoreExceptions();

  @AutoClose private final OperatedNodes nodes = new OperatedNodes();
  private final HttpServer service = HttpServer.create();
  private @Nullable Process prometheus;
  private String api = "";
  private Path log = Path.of("");

  PrometheusIT() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    service.stop(0);
    if (prometheus != null) {
      prometheus.destroyForcibly().waitFor();
    }
  }

  @Test
  void prometheus_follows_the_services_and_keeps_them_without_a_quorum(@TempDir Path folder)
      throws Exception {
    Path tokens = issueToken(folder);
    var a = nodes.launch(voter("a").withHttp(InetAddress.getLoopbackAddress(), 0, tokens));
    var seed = HostPort.of(a.gossipAddress());
    NodeOptions ofB = TemporaryDisk.ifVoter(voter("b", seed));
    var b = nodes.launch(ofB);
    service.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(200, -1);
          }
        });
    service.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.start();
    String address = HostPort.of(service.getAddress()).toString();
    start(folder, HostPort.of(a.httpAddress().orElseThrow()));

    var _ = a.announce("services/bad", Map.of("address", "no address"));
    var _ =
        a.announce(
            "services/web/1",
            Map.of("address", address, "1.zone", "é\"", "..metrics_path..", "/none", "job", "x"));
    awaitScraped("web");
    assertThat(get("/api/v1/targets"))
        .contains(
            "\"labels\":{\"_1_zone\":\"é\\\"\",\"instance\":\""
                + address
                + "\",\"job\":\"services\"");
    try (var _ = a.announce("services/shop", Map.of("address", "http://" + address + "/api"))) {
      awaitScraped("shop", "web");
    }
    awaitScraped("web");

    b.close();
    // Prometheus applies a new list only every five seconds.
    int before = failures();
    EVENTUALLY.until(() -> failures() >= before + 10);
    assertThat(services(false)).containsExactly("web");

    var outage = Stopwatch.createStarted();
    var _ = nodes.launch(ofB);
    var _ = a.announce("services/late", Map.of("address", address));
    awaitScraped("late", "web");
    assertThat(outage.elapsed())
        .as("the time for services to return")
        .isGreaterThan(Duration.ofSeconds(15));
  }

  @Test
  void a_spring_service_is_scraped_at_its_url_and_keeps_its_labels(@TempDir Path folder)
      throws Exception {
    var loopback = InetAddress.getLoopbackAddress();
    var a = nodes.launch(NodeOptions.loopback("a").withHttp(loopback, 0, issueToken(folder)));
    var server = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    Map.of("/manage/prom", "spring", "/metrics", "plain")
        .forEach(
            (path, metric) ->
                server.createContext(
                    path,
                    exchange -> {
                      try (exchange) {
                        exchange
                            .getResponseHeaders()
                            .set("Content-Type", "text/plain; version=0.0.4");
                        exchange.sendResponseHeaders(200, 0);
                        exchange
                            .getResponseBody()
                            .write(
                                (metric + "{status=\"500\",area=\"heap\",job=\"x\"} 1\n")
                                    .getBytes(UTF_8));
                      }
                    }));
    server.start();
    try {
      String address = HostPort.of(server.getAddress()).toString();
      var _ = a.announce("services/plain", Map.of("address", address, "status", "UP"));
      var _ =
          a.announce(
              "services/shop/1",
              Map.of(
                  "address",
                  "127.0.0.1:1",
                  "status",
                  "UP",
                  "area",
                  "sales",
                  "zone",
                  "west",
                  "actuator.prometheus",
                  "http://" + address + "/manage/prom"));
      start(folder, HostPort.of(a.httpAddress().orElseThrow()));

      awaitScraped("plain", "shop");
      EVENTUALLY.untilAsserted(
          () -> {
            assertThat(get("/api/v1/query?query=spring").replace("\"", ""))
                .contains(
                    "{__name__:spring,area:heap,exported_job:x,instance:127.0.0.1:1,"
                        + "job:services,service:shop,status:500,zone:west}");
            assertThat(get("/api/v1/query?query=plain").replace("\"", ""))
                .contains("exported_status:500", ",status:UP");
          });
    } finally {
      server.stop(0);
    }
  }

  private static Path issueToken(Path folder) throws IOException {
    Path tokens = folder.resolve("tokens");
    String token =
        HttpTokens.issue(tokens, "sd", List.of(Verb.FIND), List.of("services/"), List.of());
    Files.writeString(folder.resolve("discovery-token"), token + "\n");
    return tokens;
  }

  private static NodeOptions voter(String name, HostPort... seeds) {
    return NodeOptions.loopback(name, seeds).withQuorum("a", "b", "c");
  }

  private void start(Path folder, HostPort node) throws IOException {
    Files.writeString(
        folder.resolve("services.yml"),
        Files.readString(CONFIG).replace("localhost:7401", node.toString()).replace("10s", "1s")
            + "global: {scrape_interval: 2s}\n");
    log = folder.resolve("log");
    prometheus =
        new ProcessBuilder(
                "prometheus",
                "--config.file=services.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=127.0.0.1:0")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    api =
        "http://"
            + EVENTUALLY.until(
                () -> find("Listening on.* address=(\\S+)", Files.readString(log)), _ -> true);
  }

  private void awaitScraped(String... expected) {
    EVENTUALLY.untilAsserted(
        () -> {
          assertThat(services(false))
              .as("%s", Files.readString(log))
              .containsExactlyInAnyOrder(expected);
          assertThat(services(true)).containsExactlyInAnyOrder(expected);
        });
  }

  private List<String> services(boolean mustBeUp) throws IOException {
    var data =
        JsonParser.parseString(get("/api/v1/targets")).getAsJsonObject().getAsJsonObject("data");
    return data.getAsJsonArray("activeTargets").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(it -> !mustBeUp || it.get("health").getAsString().equals("up"))
        .map(it -> it.getAsJsonObject("labels").get("service").getAsString())
        .toList();
  }

  private int failures() throws IOException {
    return Integer.parseInt(find("\nprometheus_sd_http_failures_total (\\d+)", get("/metrics")));
  }

  private String get(String path) throws IOException {
    try (var body = URI.create(api + path).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private static String find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }
}
