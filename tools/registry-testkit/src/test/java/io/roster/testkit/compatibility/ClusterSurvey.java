package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.testkit.compatibility.program.JsonKeys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lists the JSON keys of {@code /v1/prometheus}, on the node of a real {@code roster cluster}. That
 * route refuses requests for 15 s after the start, so other surveys run before {@link #finish}.
 */
record ClusterSurvey(Jvm cluster) {

  static ClusterSurvey start(Lab lab, Build build) throws IOException {
    var command =
        List.of("cluster", "--json", port(lab), "--nodes=1", "--no-quorum", "--restart-after=0");
    return new ClusterSurvey(lab.run(build, Main.class, command));
  }

  Set<String> finish() throws IOException, InterruptedException {
    var names = JsonKeys.of("GET /v1/prometheus", targets(awaitReady()));
    var _ = cluster.stop();
    return names;
  }

  private JsonElement awaitReady() {
    return Lab.patiently("the ready line in " + cluster.out())
        .failFast(
            "the cluster has exited, see " + cluster.log(), () -> !cluster.process().isAlive())
        .until(
            () ->
                cluster.lines().stream()
                    .map(JsonParser::parseString)
                    .filter(it -> text(it, "event").equals("ready"))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private static JsonElement targets(JsonElement ready) {
    var base = URI.create("http://" + text(ready, "http"));
    var request =
        HttpRequest.newBuilder()
            .timeout(Lab.DEADLINE)
            .header("Authorization", "Bearer " + text(ready, "httpToken"));
    var empty = HttpRequest.BodyPublishers.noBody();
    var lease = succeed(request.uri(base.resolve("/v1/lease?ttlMs=600000")).POST(empty));
    request.header("Roster-Lease", text(lease, "lease"));
    var metadata = HttpRequest.BodyPublishers.ofString("{\"metadata\":{\"address\":\"web:80\"}}");
    succeed(request.uri(base.resolve("/v1/names/web")).PUT(metadata));
    return succeed(request.uri(base.resolve("/v1/prometheus")).GET());
  }

  /** Repeats the request until it succeeds. */
  private static JsonElement succeed(HttpRequest.Builder builder) {
    var request = builder.build();
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response =
          Lab.patiently(request.toString())
              .until(
                  () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                  it -> it.statusCode() / 100 == 2);
      return JsonParser.parseString(response.body());
    }
  }

  private static String text(JsonElement json, String key) {
    assertThat(json.getAsJsonObject().keySet()).contains(key);
    return json.getAsJsonObject().get(key).getAsString();
  }

  private static String port(Lab lab) {
    return "--port=" + lab.port("a");
  }
}
