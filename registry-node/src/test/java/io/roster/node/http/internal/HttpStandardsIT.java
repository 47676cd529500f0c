package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpCallsIT.Till;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Methods, statuses, traces and metrics of the HTTP port. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpStandardsIT {

  @RegisterExtension
  static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String CLOSE = "Connection: close";

  private final HttpClient client = HttpClient.newHttpClient();
  private RosterNode node;
  private String token;
  private PortUser user;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    Path tokens = folder.resolve("tokens");
    token = HttpTokens.issue(tokens, "all", List.of(Verb.values()), List.of("*"), List.of("*"));
    node =
        RosterNode.start(
            NodeOptions.loopback("a")
                .withStore("memory")
                .withHttp(InetAddress.getLoopbackAddress(), 0, tokens),
            WorkerType.perId("till", Till.class, _ -> new Till(new LinkedBlockingQueue<>())));
    user = PortUser.of(client, node.httpAddress().orElseThrow()).withToken(token);
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    node.close();
  }

  /** Returns all that the node sends until it closes the connection. */
  private String raw(String request, String header) throws IOException {
    var address = node.httpAddress().orElseThrow();
    try (var socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(59_000); // less than two idle limits
      String text =
          "%s HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\n%s\r\n\r\n"
              .formatted(request, token, header);
      socket.getOutputStream().write(text.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "names,200,application/json", "openapi.json,200,application/json",
        "watch,200,text/event-stream",
    "names/free,404,application/json", "nothing,404,application/json", "lease,405,application/json"
  })
  void head_is_get_without_the_body(String path, int status, String type) throws IOException {
    assertThat(raw("HEAD /v1/" + path, CLOSE))
        .startsWith("HTTP/1.1 " + status)
        .contains("Content-Type: " + type)
        .doesNotContain("Content-Length: 0")
        .endsWith("\r\n\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "GET /v1/lease,'DELETE, POST, PUT'", "PATCH /v1/names/a%2Fb,'DELETE, GET, HEAD, PUT'",
    "OPTIONS /v1/names/,'GET, HEAD'", "GET /v1/workers/till/1/Total,POST"
  })
  void a_wrong_method_gets_405_with_the_right_ones(String request, String allowed)
      throws IOException {
    assertThat(raw(request, CLOSE))
        .startsWith("HTTP/1.1 405")
        .contains("Allow: " + allowed + "\r\n", "no_such_route");
  }

  @ParameterizedTest
  @CsvSource({
    "GET /v1/names/%u0041,400", "PUT /v1/names/a;%zz,400", "GET /v1/names/a%,400",
    "GET /v1/names?prefix=%u0041,400", "get /v1/names,501", "M-SEARCH /v1/names,501"
  })
  void a_malformed_request_has_a_code(String request, int status) throws IOException {
    assertThat(raw(request, CLOSE))
        .startsWith("HTTP/1.1 " + status)
        .contains("\"code\":\"bad_request\",\"mayHaveRun\":false");
  }

  @Test
  void a_long_url_gets_414_and_long_headers_get_431() {
    String large = "x".repeat(8_200);
    user.send("GET /v1/names/" + large).isRefusal(414, "bad_request");
    user.with("Large", large).send("GET /v1/names").isRefusal(431, "bad_request");
  }

  @Test
  @Tag("slow")
  void a_stalled_body_ends_its_connection_at_the_idle_limit() throws IOException {
    assertThat(raw("POST /v1/workers/till/1/Pay", "Content-Length: 10"))
        .startsWith("HTTP/1.1 408")
        .contains(CLOSE, "bad_request");
  }

  @Test
  void a_call_continues_the_trace_of_its_request() {
    String trace = "12".repeat(16);
    String call = "POST /v1/workers/till/traced/Total?timeoutMs=60000";
    assertThat(user.with("traceparent", "invalid").send(call).status()).isEqualTo(200);

    user.with("traceparent", "00-" + trace + "-" + "34".repeat(8) + "-01").send(call);

    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(TELEMETRY.getSpans())
                    .filteredOn(span -> span.getTraceId().equals(trace))
                    .map(SpanData::getName)
                    .contains("POST /v1/workers/{type}/{id}/{message}", "handle Total"));
  }

  @Test
  void metrics_have_the_route_and_the_status_but_no_text_of_a_request() {
    var metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    node.metrics().bindTo(metrics);
    String labels = "{method=\"GET\",node=\"a\",route=\"/v1/groups/{group}\"";

    user.send("GET /v1/groups/zebra1");
    user.send("GET /v1/groups/zebra2");
    user.withToken("zebra").send("GET /v1/groups/zebra");
    user.withToken("zebra").send("GET /zebra");

    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(metrics.scrape())
                    .contains(
                        "roster_http_requests_total" + labels + ",status=\"200\"} 2",
                        "roster_http_requests_total" + labels + ",status=\"401\"} 1",
                        "roster_http_request_duration_seconds_count" + labels + "} 3",
                        "route=\"none\",status=\"401\"} 1")
                    .doesNotContain("zebra"));
  }
}
