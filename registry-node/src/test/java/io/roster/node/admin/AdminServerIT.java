package io.roster.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.internal.budget.ByteBudget;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.metrics.NodeMetrics;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.config.NodeOptions;
import io.roster.node.log.internal.LogHealth;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class AdminServerIT {

  private static final NodeOptions OPTIONS =
      NodeOptions.loopback("a").withAdminToken("right").withMetricsToken("reader");

  /** More than the buffers of a socket hold. */
  private static final int LARGE = 8 << 20;

  private final FixedNodeView view = new FixedNodeView();
  private volatile Optional<LogHealth> log = Optional.empty();
  private final NodeMetrics metrics = new NodeMetrics(new NodeMeters("a"), "a");
  private final ByteBudget budget = ByteBudget.create("a");
  private AdminServer server;

  @BeforeEach
  void start() throws BindException {
    server = AdminServer.start(OPTIONS, routes(), budget);
  }

  @AfterEach
  void stop() {
    server.close();
    metrics.close();
  }

  @Test
  void answers_are_json_with_the_components_of_the_records() throws IOException {
    assertThat(get("/members")).contains("200 OK", "application/json", "\"viewsAgree\":true");
    assertThat(get("/names/orders%2F%C3%A9t%C3%A9/process"))
        .contains("200 OK", "\"pid\":\"<a#1.7>\"");
  }

  /** A node whose heap is full of names has no room for a copy of them. */
  @Test
  void a_list_is_sent_while_its_rows_are_read() throws IOException {
    var hasBegun = new CompletableFuture<String>();
    var rows =
        IntStream.rangeClosed(0, 1_000)
            .mapToObj(i -> i < 1_000 ? "é".repeat(100) : hasBegun.join());
    var routes = new RouteTable();
    routes.get(
        "/all", it -> new ListPager<>(String.class, row -> row).answerSorted(it, rows.iterator()));

    try (var listing = AdminServer.start(OPTIONS, routes)) {
      var connection =
          URI.create("http://127.0.0.1:" + listing.port() + "/all").toURL().openConnection();
      connection.setRequestProperty("Authorization", "Bearer right");
      connection.setReadTimeout(30_000);
      try (var body = connection.getInputStream()) {
        hasBegun.complete("last");

        assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
            .isEqualTo("[" + ('"' + "é".repeat(100) + "\",").repeat(1_000) + "\"last\"]\n");
      }
    }
  }

  @Test
  void an_absent_name_is_404_and_says_so() throws IOException {
    assertThat(get("/names/none/process"))
        .contains("404", "{\"error\":\"no process of this node is named none\"}");
  }

  @Test
  void an_unknown_path_is_404_in_json() throws IOException {
    assertThat(get("/nothing")).contains("404", "{\"error\":\"no such path: /nothing\"}");
  }

  @Test
  void readiness_is_503_while_a_check_fails() throws IOException {
    assertThat(get("/health/ready")).contains("200 OK");

    view.ready = false;

    assertThat(get("/health/ready")).contains("503", "\"ready\":false");
    assertThat(get("/health/live")).contains("200 OK");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/health/ready",
        "/names/none/process",
        "/shop/orders?n=x",
        "/members",
        "/",
        "/no"
      })
  void head_has_the_status_of_get_and_no_body(String path) throws IOException {
    view.ready = false;

    String head = send("HEAD " + path, "");

    assertThat(head).startsWith(get(path).substring(0, 12)).endsWith("\r\n\r\n");
  }

  @Test
  void a_body_is_refused_if_its_parsed_values_do_not_fit_into_the_budget() throws IOException {
    budget.setLimit(8 << 20);
    budget.named("http", "admin /shop/orders").add(1 << 20);

    assertThat(send("POST /shop/orders", "x".repeat(300_000))).contains("200 OK");
    assertThat(send("POST /shop/orders", "{},".repeat(100_000)))
        .contains(" 503 ", "Retry-After: 1", "\"mayHaveRun\":false");
    await().until(() -> budget.usedBytes() == 1 << 20);
  }

  @ParameterizedTest
  @CsvSource({"GET /large/text, 503", "GET /large/list, 503", "POST /large/text, 500"})
  void a_response_counts_until_it_is_read_and_the_next_is_refused(String request, int status)
      throws IOException {
    budget.setLimit(LARGE);
    try (var unread = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      unread.getOutputStream().write(withToken(request, "").getBytes(StandardCharsets.UTF_8));
      await().atMost(Duration.ofSeconds(40)).until(() -> budget.usedBytes() > LARGE / 2);

      assertThat(send(request, "").substring(0, 12)).isEqualTo("HTTP/1.1 " + status);
      assertThat(get("/members")).contains("200 OK");
    }
    await().until(() -> budget.usedBytes() == 0);
  }

  @Test
  void a_full_node_answers_its_monitoring_until_too_many_responses_are_unread() throws IOException {
    for (int i = 0; i < 500; i++) {
      metrics.registry().counter("orders", "shop", "number " + i).increment();
    }
    budget.setLimit(1 << 20);
    budget.open("mailbox", () -> "flooded").add(3 << 20);

    assertThat(get("/large/text")).contains(" 503 ");
    assertThat(get("/health/ready")).contains("200 OK");
    assertThat(get("/metrics")).contains("200 OK");

    budget.named("http", "admin /metrics").add(2 << 20);
    assertThat(get("/metrics")).contains(" 503 ");
  }

  @Test
  void metrics_are_prometheus_text() throws IOException {
    assertThat(get("/metrics"))
        .contains("200 OK", "text/plain; version=0.0.4")
        .contains(
            "roster_members_up{node=\"a\"} 1.0", "roster_ready{node=\"a\"} 1.0", "jvm_memory");
  }

  @Test
  void metrics_and_members_say_for_how_long_the_views_have_differed() throws IOException {
    assertThat(get("/metrics")).contains("roster_views_disagree_seconds{node=\"a\"} 0.0");

    view.viewsDisagreeMs = 9_900;

    assertThat(get("/metrics")).contains("roster_views_disagree_seconds{node=\"a\"} 9.9");
    assertThat(get("/members")).contains("\"viewsAgree\":false", "\"viewsDisagreeMs\":9900");
  }

  @Test
  void a_body_of_unknown_length_over_the_limit_is_refused_too() throws IOException {
    var chunk = "10000\r\n" + "x".repeat(0x10000) + "\r\n";

    assertThat(
            ask(
                "POST /shop/orders HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                    + "Authorization: Bearer right\r\nTransfer-Encoding: chunked\r\n\r\n"
                    + chunk.repeat(17)
                    + "0\r\n\r\n"))
        .contains("413");
  }

  @ParameterizedTest
  @CsvSource({
    "voting, '', 200 OK",
    "joining, '', it does not vote yet",
    "failed, its disk is full, it cannot vote: its disk is full",
    "voting, its disk is blocked, its disk is blocked"
  })
  void readiness_includes_the_vote_only_on_request(String role, String trouble, String expected)
      throws IOException {
    assertThat(get("/health/ready?voting=1")).contains("200 OK");
    var voter = new LogHealth.Row("a", role, 0L, trouble, false, false);
    log =
        Optional.of(
            new LogHealth("b", List.of(), List.of(voter), List.of("a"), List.of("a"), "", false));

    assertThat(get("/health/ready")).contains("200 OK");
    assertThat(get("/health/ready?voting=1"))
        .contains(expected, expected.equals("200 OK") ? " 200 " : " 503 ");
  }

  @Test
  void a_module_adds_paths_of_its_own() throws IOException {
    assertThat(get("/shop/orders?n=2")).contains("200 OK", "[\"order 2\"]");
    assertThat(get("/shop/orders?n=x")).contains("400", "expected n to be a whole number");
  }

  @Test
  void a_path_that_is_taken_is_refused() {
    var routes = new RouteTable();
    StandardRoutes.install(routes, view, _ -> Optional.empty(), Optional::empty);

    assertThatThrownBy(() -> routes.get("/members", _ -> ""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected a path that is not taken, got: GET /members");
  }

  @Test
  void a_failing_handler_returns_500_without_a_stack_trace() throws IOException {
    assertThat(get("/workers")).contains("500").doesNotContain("broken on purpose", "\tat ");
  }

  @Test
  void the_server_survives_random_bytes() throws IOException {
    var random = new Random(42);
    for (int i = 0; i < 20; i++) {
      var bytes = new byte[4096];
      random.nextBytes(bytes);
      try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
        socket.getOutputStream().write(bytes);
        socket.shutdownOutput();
        socket.getInputStream().readAllBytes();
      } catch (IOException e) {
        // Jetty may close the connection early.
      }
    }

    assertThat(get("/health/live")).contains("200 OK");
  }

  @Test
  void a_body_over_the_limit_is_refused() throws IOException {
    assertThat(
            ask(
                "POST /shop/orders HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                    + "Content-Length: 99999999\r\n\r\n"))
        .contains("413");
  }

  @Test
  void pages_of_other_origins_are_refused() throws IOException {
    assertThat(ask(request("/members", "Host: localhost\r\nOrigin: http://evil.example")))
        .contains("403");
  }

  @Test
  void everything_but_health_and_the_empty_page_needs_it() throws IOException {
    assertThat(anonymous("/members")).contains("401").doesNotContain("right");
    assertThat(ask(request("/members", "Host: any\r\nAuthorization: Bearer wrong")))
        .contains("401");
    assertThat(ask(request("/members", "Host: any\r\nAuthorization: Bearer right")))
        .contains("200 OK");
    assertThat(anonymous("/health/ready")).contains("200 OK");
  }

  @ParameterizedTest
  @CsvSource({
    "GET /metrics, 200",
    "HEAD /metrics, 200",
    "HEAD /members, 403",
    "POST /metrics, 403",
    "GET /metrics/../members, 403",
    "GET /members, 403",
    "GET /export, 403",
    "GET /shop/orders, 403",
    "POST /shop/orders, 403"
  })
  void the_metrics_token_reads_only_the_metrics(String request, int status) throws IOException {
    String headers = "Host: a\r\nAuthorization: Bearer reader\r\nConnection: close\r\n\r\n";

    assertThat(ask(request + " HTTP/1.1\r\n" + headers)).startsWith("HTTP/1.1 " + status);
  }

  @Test
  void the_files_of_the_page_need_no_token_and_allow_no_inline_script() throws IOException {
    for (var path : PageFiles.PATHS) {
      assertThat(anonymous(path).split("\r\n\r\n", 2)[0])
          .contains("200 OK", "Content-Security-Policy: default-src 'self';")
          .doesNotContain("unsafe");
    }
    assertThat(anonymous("/page/../verdict")).doesNotContain("200 OK");
    assertThat(anonymous("/verdict")).contains("401");
  }

  @Test
  void by_default_only_the_generated_token_in_the_users_file_is_accepted() throws IOException {
    server.close();
    server = AdminServer.start(NodeOptions.loopback("a"), routes());
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port());

    assertThat(anonymous("/members")).contains("401");
    assertThat(TokenFile.find(address))
        .hasValueSatisfying(
            token ->
                assertThat(token)
                    .hasSize(43)
                    .satisfies(
                        drawn ->
                            assertThat(
                                    ask(
                                        request(
                                            "/members",
                                            "Host: a\r\nAuthorization: Bearer " + drawn)))
                                .contains("200 OK")));

    server.close();

    assertThat(TokenFile.find(address)).isEmpty();
  }

  @Test
  void a_port_in_use_is_named() {
    assertThatThrownBy(() -> AdminServer.start(admin(server.port(), ""), routes()))
        .isInstanceOf(BindException.class)
        .hasMessageContaining("expected a free port for administration")
        .hasMessageContaining(":" + server.port());
  }

  private static NodeOptions admin(int port, String token) {
    return OPTIONS.withAdmin(InetAddress.getLoopbackAddress(), port).withAdminToken(token);
  }

  private RouteTable routes() {
    var routes = new RouteTable();
    StandardRoutes.install(routes, view, _ -> Optional.empty(), () -> log);
    metrics.install(routes, view);
    routes.get("/shop/orders", request -> new String[] {"order " + request.number("n", 1)});
    routes.get("/large/text", _ -> "x".repeat(LARGE));
    routes.post("/large/text", _ -> "x".repeat(LARGE));
    routes.get(
        "/large/list",
        it ->
            new ListPager<>(String.class, row -> row)
                .answerInOrder(
                    it,
                    IntStream.range(0, 1_000).mapToObj(_ -> "x".repeat(LARGE / 1_000)).toList()));
    routes.post("/shop/orders", request -> Map.of("bytes", request.body().length()));
    return routes;
  }

  private String get(String path) throws IOException {
    return ask(request(path, "Host: localhost\r\nAuthorization: Bearer right"));
  }

  private String send(String request, String body) throws IOException {
    return ask(withToken(request, body));
  }

  private static String withToken(String request, String body) {
    return "%s HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer right\r\nConnection: close\r\n"
            .formatted(request)
        + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body);
  }

  private String anonymous(String path) throws IOException {
    return ask(request(path, "Host: localhost:" + server.port()));
  }

  private static String request(String path, String headers) {
    return "GET " + path + " HTTP/1.1\r\n" + headers + "\r\nConnection: close\r\n\r\n";
  }

  private String ask(String request) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
