package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.node.admin.AdminRoutes;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A module whose routes Roster has added too, in a later version. */
@Timeout(120)
class ModuleRoutesIT {

  private static final String TOKEN = "t".repeat(32);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private static Path folder;
  private static RosterNode node;

  @BeforeAll
  static void startNode() throws Exception {
    Files.writeString(folder.resolve("token"), TOKEN);
    node =
        start(
            routes -> {
              routes.get("/workers/{name}", it -> "shop " + it.segment("name"));
              routes.get("/dead-letters", _ -> "shop letters");
              routes.get("/dead-letters/{queue}/{number}", it -> "shop " + it.segment("queue"));
              routes.delete("/dead-letters/{worker}/{id}", it -> "shop " + it.segment("id"));
              routes.post("/stored-workers", it -> "shop " + it.body());
              routes.post("/accept-loss", _ -> "shop loss");
              routes.get("/page/stored.js", _ -> "shop script");
            });
  }

  @AfterAll
  static void stopNode() {
    node.crash();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /workers/a%2Fb, shop a/b",
    "GET, /dead-letters, shop letters",
    "GET, /dead-letters/mail/1, shop mail",
    "DELETE, /dead-letters/mail/1, shop 1",
    "POST, /stored-workers, shop body",
    "POST, /accept-loss, shop loss",
    "GET, /page/stored.js, shop script"
  })
  void the_route_of_the_module_answers_and_needs_the_token(String method, String path, String body)
      throws Exception {
    assertThat(send(method, path, TOKEN).body().strip()).isEqualTo('"' + body + '"');
    assertThat(send(method, path, "wrong").statusCode()).isEqualTo(401);
  }

  @Test
  void commands_reach_the_routes_of_roster() {
    await().atMost(TIMEOUT).until(() -> run("dead-letters --json").equals("[]"));

    assertThat(run("workers show a/b+é")).isEqualTo("roster: no such worker: a/b+é");
    assertThat(run("dead-letters read mail 1")).startsWith("roster: ").doesNotContain("shop");
  }

  @Test
  void a_route_that_roster_has_always_had_is_refused() {
    assertThatThrownBy(() -> start(routes -> routes.get("/health/ready", _ -> "")))
        .hasStackTraceContaining("expected a path that is not taken, got: GET /health/ready");
  }

  private static RosterNode start(Consumer<AdminRoutes> added) throws NodeStartException {
    var module =
        new NodeModule() {
          @Override
          public void addRoutes(AdminRoutes routes) {
            added.accept(routes);
          }
        };
    return RosterNode.builder(NodeOptions.loopback("a").withAdminToken(TOKEN))
        .module(module)
        .start();
  }

  private static HttpResponse<String> send(String method, String path, String token)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + HostPort.of(node.adminAddress()) + path))
            .header("Authorization", "Bearer " + token)
            .method(
                method, HttpRequest.BodyPublishers.ofString(method.equals("POST") ? "body" : ""));
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  private static String run(String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    String line =
        "%s --admin=%s --token-file=%s"
            .formatted(command, HostPort.of(node.adminAddress()), folder.resolve("token"));
    var _ = Main.run(out, out, line.split(" "));
    return text.toString().strip();
  }
}
