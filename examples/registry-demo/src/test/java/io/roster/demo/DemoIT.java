package io.roster.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the whole demo. {@code ArchiveIT} runs it without a split, and with another input. */
@Tag("slow")
@Timeout(900)
class DemoIT {

  private static final Pattern PAGE = Pattern.compile("(http://127.0.0.1:\\d+/)#token=(\\w+)\\s");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  @Requires(Requirement.NETNS)
  void nothing_is_lost_in_kills_and_a_split_and_the_host_reaches_the_page() throws IOException {
    assertWholeDemo(start("demo", "--json"));
    assertThat(err.toString()).doesNotContain("a relay on loopback");
  }

  @Test
  void the_same_holds_without_namespaces() throws IOException {
    assertWholeDemo(start("demo", "--json", "--no-namespaces"));
    assertThat(err.toString()).contains("a relay on loopback");
  }

  private void assertWholeDemo(CompletableFuture<Integer> exit) throws IOException {
    await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> exit.isDone() || err.toString().contains("the network splits"));
    var members = get("members");

    var result = passed(exit);

    assertThat(members).contains("\"node\":\"a\"");
    assertThat(result.get("split").getAsBoolean()).isTrue();
    assertThat(result.get("lockKept").getAsBoolean()).isTrue();
    assertThat(result.get("nameResolved").getAsBoolean()).isTrue();
    assertThat(result.get("stored").getAsInt()).isEqualTo(304);
    assertThat(result.getAsJsonObject("load").get("merged").getAsLong()).isZero();
    assertThat(err.toString()).contains("c refuses posts");
    assertThat(err.toString())
        .containsSubsequence(
            "its owner is a process on",
            "kill -9",
            "\"moderator\" has a new owner",
            "\"moderator\" has two owners",
            "\"moderator\" has one owner again",
            "\"moderator\" is owned by a new process");
  }

  private CompletableFuture<Integer> start(String... arguments) {
    return CompletableFuture.supplyAsync(
        () -> Main.run(new PrintWriter(out), new PrintWriter(err), arguments),
        Thread.ofPlatform()::start);
  }

  private JsonObject passed(CompletableFuture<Integer> exit) {
    assertThat(exit.join()).as("%s%s", err, out).isZero();
    assertThat(err.toString())
        .contains("kill -9", "reply from other nodes", "all nodes die at once");
    return JsonParser.parseString(out.toString()).getAsJsonObject();
  }

  private String get(String path) throws IOException {
    var page = PAGE.matcher(err.toString());
    assertThat(page.find()).as("the address of the page in: %s", err).isTrue();
    var request = URI.create(page.group(1) + path).toURL().openConnection();
    request.setRequestProperty("Authorization", "Bearer " + page.group(2));
    try (var body = request.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
