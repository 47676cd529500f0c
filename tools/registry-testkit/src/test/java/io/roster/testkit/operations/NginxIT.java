package io.roster.testkit.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import com.google.common.io.Closer;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guide's configuration, before a node that works, one without its quorum and one that is down.
 */
@Requires(Requirement.NGINX)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class NginxIT {

  /** Replaces 740 in the file's ports, which stay below those that the system assigns. */
  private static final int PORTS = 2390;

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Closer running = Closer.create();
  private String token;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    Path tokens = folder.resolve("tokens");
    token = HttpTokens.issue(tokens, "all", List.of(Verb.values()), List.of("*"), List.of());
    var loopback = InetAddress.ofLiteral("127.0.0.1");
    var a = RosterNode.start(NodeOptions.loopback("a").withHttp(loopback, 10 * PORTS + 1, tokens));
    running.register(a::close);
    var cutOff = NodeOptions.loopback("b").withQuorum("b", "c", "d").withDataDirectory(folder);
    var b = RosterNode.builder(cutOff.withHttp(loopback, 10 * PORTS + 2, tokens)).start();
    running.register(b::close);
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
          access_log off;
          client_body_temp_path body;
          proxy_temp_path proxy;
          fastcgi_temp_path fastcgi;
          scgi_temp_path scgi;
          uwsgi_temp_path uwsgi;
          %s
        }
        """
            .formatted(
                Files.readString(Path.of("../../deploy/nginx/roster.conf"))
                    .replace(":740", ":" + PORTS)));
    Process nginx =
        new ProcessBuilder("nginx", "-p", folder.toString(), "-c", "nginx.conf", "-e", "stderr")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    running.register(() -> nginx.destroyForcibly().onExit().join());
    await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("nginx.pid")));
  }

  @AfterAll
  void stop() throws IOException {
    client.shutdownNow();
    running.close();
  }

  @Test
  void renewals_and_names_with_slashes_always_reach_the_node_that_works() {
    String lease = lease();
    for (int i = 0; i < 6; i++) {
      assertThat(send("PUT", "lease", lease)).startsWith("200");
      assertThat(send("PUT", "names/svc%2F" + i, lease)).startsWith("200");
      assertThat(send("GET", "names/svc%2F" + i, lease)).startsWith("200").contains("svc/" + i);
    }
  }

  @Test
  void a_post_that_a_node_has_received_is_not_repeated() {
    assertThat(Stream.generate(() -> send("POST", "lease", "").substring(0, 3)).limit(12))
        .containsOnly("200", "503");
  }

  @Test
  void a_watch_is_not_buffered() throws Exception {
    try (var lines =
        client.send(request("GET", "watch?prefix=seen", ""), BodyHandlers.ofLines()).body()) {
      var events = lines.iterator();
      assertThat(Iterators.contains(events, "event: synced")).isTrue();
      send("PUT", "names/seen", lease());
      assertThat(Iterators.contains(events, "event: registered")).isTrue();
    }
  }

  @Test
  void the_longest_wait_gets_the_response_of_the_node() {
    assertThat(send("PUT", "locks/leader", lease())).startsWith("200");
    assertThat(send("PUT", "locks/leader?waitMs=60000", lease())).startsWith("409");
  }

  private String lease() {
    return await()
        .atMost(PATIENCE)
        .until(() -> send("POST", "lease?ttlMs=3600000", ""), it -> it.startsWith("200"))
        .replaceFirst("(?s).*\"lease\":\"([^\"]+).*", "$1");
  }

  private String send(String method, String path, String lease) {
    var response = client.sendAsync(request(method, path, lease), BodyHandlers.ofString()).join();
    return response.statusCode() + " " + response.body();
  }

  private HttpRequest request(String method, String path, String lease) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (10 * PORTS) + "/v1/" + path))
        .method(method, BodyPublishers.noBody())
        .headers("Authorization", "Bearer " + token, "Roster-Lease", lease)
        .build();
  }
}
