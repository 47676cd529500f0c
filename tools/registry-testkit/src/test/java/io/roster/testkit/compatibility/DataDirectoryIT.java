package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.LedgerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("compatibility")
class DataDirectoryIT {

  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releases")
  @Timeout(value = 15, unit = MINUTES)
  void new_nodes_find_members_keys_incarnation_and_workers_in_old_directories(Build release)
      throws Exception {
    try (var lab = new Lab("data")) {
      var a = lab.node(release, "a");
      var b = lab.node(release, "b", "a");
      long incarnation = a.awaitReady().get("incarnation").getAsLong();
      b.awaitReady();
      a.admin().awaitRows("/nodes", others -> others.size() == 1);
      var key = rotateKey(a.admin());
      a.admin().declare("kept");
      a.admin().declare("stopped");
      var _ = a.admin().send("DELETE /workers/stopped", "");
      awaitWorkers(a.admin(), "kept");
      awaitWorkers(b.admin(), "kept");
      b.jvm().stop();
      a.jvm().stop();
      long ahead = moveIncarnationAhead(lab.dataDirectory("a"), incarnation);

      a = lab.node(Build.current(), "a");
      b = lab.node(Build.current(), "b");

      assertThat(a.awaitReady().get("incarnation").getAsLong()).isGreaterThan(ahead);
      b.awaitReady();
      // Neither node has a seed.
      a.admin().awaitRows("/nodes", others -> others.size() == 1);
      assertThat(keys(a.admin())).containsExactly(key);
      assertThat(keys(b.admin())).containsExactly(key);
      awaitWorkers(a.admin(), "kept");
      // The reader fails unless the worker has its arguments.
      lab.run(Build.current(), LedgerClient.class, List.of("read", lab.linkAddress("a"), "kept"))
          .awaitSuccess();
    }
  }

  /** Returns the id of the new key, which is then the only one. */
  private static String rotateKey(AdminPort admin) {
    var first = keys(admin).getFirst();
    var next = change(admin, "POST /keys", "a2V5IG9mIHRoZSBjb21wYXRpYmlsaXR5IHRlc3RzISE=");
    change(admin, "POST /keys/" + next + "/use", "");
    change(admin, "POST /keys/" + first + "/remove", "");
    return next;
  }

  private static String change(AdminPort admin, String request, String body) {
    return admin
        .awaitJson(request, body, json -> json.getAsJsonObject().get("agreed").getAsBoolean())
        .getAsJsonObject()
        .get("key")
        .getAsString();
  }

  /** The distinct key ids of all nodes. */
  private static List<String> keys(AdminPort admin) {
    return admin.json("GET /keys", "").getAsJsonObject().getAsJsonArray("nodes").asList().stream()
        .flatMap(node -> node.getAsJsonObject().getAsJsonArray("keys").asList().stream())
        .map(JsonElement::getAsString)
        .distinct()
        .toList();
  }

  private static void awaitWorkers(AdminPort admin, String... names) {
    admin.awaitRows(
        "/workers",
        rows ->
            rows.stream()
                .map(row -> row.get("name").getAsString())
                .toList()
                .equals(List.of(names)));
  }

  /**
   * As if the clock had been set back. Otherwise the clock alone would give a higher incarnation.
   */
  private static long moveIncarnationAhead(Path directory, long incarnation) throws IOException {
    long ahead = incarnation + Duration.ofDays(1).toMillis();
    var file = directory.resolve("gossip-a.txt");
    var text = Files.readString(file);
    assertThat(text).contains("incarnation " + incarnation);
    Files.writeString(file, text.replace("incarnation " + incarnation, "incarnation " + ahead));
    return ahead;
  }
}
