package io.roster.node.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.roster.net.client.RosterClient;
import io.roster.node.NodeMode;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.message.LeaseKey;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of the leases that programs open, on a node with an admin token. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class LeaseAdminIT {
  private static final String TOKEN = "t".repeat(32);
  private static final String OPEN = "POST /v1/lease?ttlMs=3600000&label=";

  private final HttpClient http = HttpClient.newHttpClient();
  private RosterNode node;
  private PortUser program;
  private PortUser stranger;
  private PortUser operator;
  private Path tokenFile;

  /** {@link PortsWithVotersIT} repeats these tests in the other modes. */
  NodeMode mode() {
    return NodeMode.DEFAULT;
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    tokenFile = Files.writeString(folder.resolve("admin"), TOKEN);
    Path tokens = Files.createFile(folder.resolve("tokens"));
    String token =
        HttpTokens.issue(tokens, "jobs", List.of(Verb.values()), List.of("*"), List.of());
    node =
        mode()
            .start(
                NodeOptions.loopback("a")
                    .withAdminToken(TOKEN)
                    .withClientOwns("*")
                    .withHttp(InetAddress.getLoopbackAddress(), 0, tokens));
    assertThat(node.awaitReady(Duration.ofSeconds(90))).isTrue();
    program =
        new PortUser(http, "http://" + HostPort.of(node.httpAddress().orElseThrow()), Map.of())
            .withToken(token);
    stranger = new PortUser(http, "http://" + HostPort.of(node.adminAddress()), Map.of());
    operator = stranger.withToken(TOKEN);
  }

  @AfterAll
  void stop() {
    http.shutdownNow();
    node.close();
  }

  @Test
  void commands_show_the_holder_of_a_lock_and_end_its_lease() throws Exception {
    String id = open("nightly");
    String key = LeaseKey.of(id).shown();
    PortUser holder = program.with("Roster-Lease", id);
    for (String path : List.of("locks/report", "names/w", "names/x", "names/y", "names/z")) {
      assertThat(send(holder, "PUT /v1/" + path).statusCode()).isEqualTo(200);
    }

    assertThat(run("leases --where locks=report"))
        .containsPattern(key + " nightly 127.0.0.1 - a \\d+ \\w+ 60 min w, x, y and 1 more report");
    assertThat(run("locks")).containsPattern("report - lease \\d+ nightly at 127.0.0.1 " + key);
    assertThat(
            run("leases --json")
                + run("leases end " + id)
                + send(operator, "GET /picture/registry").body())
        .contains("expected a key", "by nightly")
        .doesNotContain(id.substring(0, 16));
    assertThat(metrics()).contains("roster_locks{node=\"a\"} 1.0");

    assertThat(run("leases end " + key)).contains("ended the lease");

    assertThat(send(holder, "PUT /v1/lease").body()).contains("an operator ended it");
    assertThat(run("leases end " + key)).contains("no such lease");
    assertThat(metrics()).contains("roster_leases_ended_total{cause=\"operator\",node=\"a\"} 1.0");
  }

  @Test
  void commands_show_who_waits_for_a_lock_in_order() throws Exception {
    var holders = new ArrayList<PortUser>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (String label : List.of("z", "y", "x", "w", "v")) {
        PortUser holder = program.with("Roster-Lease", open(label));
        var _ = threads.submit(() -> send(holder, "PUT /v1/locks/queue?waitMs=60000"));
        String count = "\"waiting\":" + holders.size();
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> run("locks --prefix queue --json").contains(count));
        holders.add(holder);
      }

      assertThat(run("locks")).contains(" 4 y, x, w, ...");
      assertThat(run("locks --json")).containsSubsequence("\"waiters\"", "\"y\"", "\"v\"");
      for (PortUser holder : holders.reversed()) {
        assertThat(send(holder, "DELETE /v1/lease").statusCode()).isEqualTo(200);
      }
    }
  }

  @Test
  void only_a_post_with_the_admin_token_from_the_same_origin_ends_a_lease() throws Exception {
    String key = LeaseKey.of(open("")).shown();
    String path = "/leases/" + key + "/end";

    assertThat(send(stranger, "POST " + path).statusCode()).isEqualTo(401);
    assertThat(send(operator.with("Origin", "http://other.test"), "POST " + path).statusCode())
        .isEqualTo(403);
    assertThat(send(operator, "GET " + path).statusCode()).isIn(404, 405);
    assertThat(run("leases")).contains(key + " jobs ");
  }

  @Test
  void a_java_client_is_shown_with_its_address() {
    try (var client = RosterClient.connect(HostPort.of(node.linkAddress()).toString());
        var lease = client.lease(Duration.ofHours(1))) {
      assertThat(lease.register("from-java", Map.of())).isTrue();

      assertThat(run("leases --where address=127.0.0.1")).contains("from-java");
    }
  }

  @Test
  void pages_have_every_lease_once() {
    var keys =
        Stream.of(open("paged"), open("paged"))
            .map(id -> LeaseKey.of(id).shown())
            .sorted()
            .toList();

    assertThat(run("leases --prefix paged --limit 1"))
        .contains(keys.get(0))
        .doesNotContain(keys.get(1));
    assertThat(run("leases --prefix paged --after " + keys.get(0)))
        .contains(keys.get(1))
        .doesNotContain(keys.get(0));
  }

  @Test
  void a_label_is_short_and_printable() throws Exception {
    assertThat(send(program, OPEN + "%F0%9F%94%92".repeat(128)).statusCode()).isEqualTo(200);
    assertThat(send(program, OPEN + "x".repeat(129)).body()).contains("at most 128 characters");
    assertThat(send(program, OPEN + "a%0Ab").statusCode()).isEqualTo(400);
  }

  @Test
  void metrics_count_the_watches() {
    var own = new SimpleMeterRegistry();
    node.metrics().bindTo(own);
    try (var _ = RegistryService.of(node.system()).directory().watch("", NameDirectory.ALL)) {
      assertThat(own.get("roster.watches").gauge().value()).isOne();
    }
    assertThat(own.get("roster.watches").gauge().value()).isZero();
    assertThat(own.get("roster.watches.started").functionCounter().count()).isOne();
  }

  private String open(String label) {
    return program.send(OPEN + label).get("lease").getAsString();
  }

  private String metrics() throws Exception {
    return send(operator, "GET /metrics").body();
  }

  private HttpResponse<String> send(PortUser user, String request) throws Exception {
    return http.send(user.build(request, BodyPublishers.noBody()), BodyHandlers.ofString());
  }

  private String run(String command) {
    var out = new StringWriter();
    var flags =
        Stream.of("--admin=" + HostPort.of(node.adminAddress()), "--token-file=" + tokenFile);
    var args = Stream.concat(Stream.of(command.split(" ", -1)), flags);
    Main.run(new PrintWriter(out), new PrintWriter(out), args.toArray(String[]::new));
    return out.toString().replaceAll(" +", " ");
  }
}
