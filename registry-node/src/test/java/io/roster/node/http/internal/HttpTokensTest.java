package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.http.internal.HttpToken.Verb;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpTokensTest {

  private static final String HASH = HttpToken.hash("secret");
  private static final String LINE =
      """
      {"name":"shop","verbs":["call"],"prefixes":["cart/"],"messages":["cart.*"],"sha256":"%s"}\
      """
          .formatted(HASH);

  @TempDir Path folder;

  @Test
  void the_command_adds_a_token_that_works_at_once_and_stores_only_its_hash() throws Exception {
    Path file = Files.writeString(folder.resolve("tokens"), "\uFEFF# the shop\r\n\r\n" + LINE);
    var tokens = new HttpTokens(file, () -> 0);
    var out = new StringWriter();
    int code =
        Main.run(
            new PrintWriter(out),
            new PrintWriter(out),
            "token",
            "web",
            "--file=" + file,
            "--verbs=find,watch",
            "--prefix=svc/*");
    assertThat(code).as("%s", out).isZero();
    String token = out.toString().strip();
    HttpToken found = tokens.find(HttpToken.hash(token)).orElseThrow();
    assertThat(found.verbs()).containsExactly(Verb.FIND, Verb.WATCH);
    assertThat(List.of("svc/a", "svc", "x")).filteredOn(found::allowsName).containsExactly("svc/a");
    assertThat(found.allowsMessage("cart.Add")).isFalse();
    assertThat(tokens.find(HASH).orElseThrow().allowsMessage("cart.Add")).isTrue();
    assertThat(Files.readString(file)).doesNotContain(token);
  }

  @Test
  void tokens_work_while_the_disk_is_blocked() throws Exception {
    Path file = Files.writeString(folder.resolve("tokens"), LINE);
    var seconds = new AtomicLong();
    var tokens = new HttpTokens(file, () -> seconds.incrementAndGet() * 1_000_000_000);

    synchronized (tokens) { // as a thread does while it reads the file
      tokens.reload.runWithin(Duration.ofMillis(1));
      assertThat(CompletableFuture.supplyAsync(() -> tokens.find(HASH)).get()).isPresent();
    }
  }

  @Test
  void a_broken_file_keeps_only_the_tokens_that_it_still_has_and_a_missing_one_none()
      throws Exception {
    Path file = Files.writeString(folder.resolve("tokens"), LINE);
    var seconds = new AtomicLong();
    var tokens = new HttpTokens(file, () -> seconds.incrementAndGet() * 1_000_000_000);
    Files.writeString(file, "{\n" + LINE);
    assertThat(tokens.find(HASH)).isPresent();
    Files.writeString(file, "{\n# " + LINE);
    assertThat(tokens.find(HASH)).isEmpty();
    Files.writeString(file, "\uFEFF" + LINE, UTF_16LE);
    assertThat(tokens.find(HASH)).isPresent();
    Files.writeString(file, "# Zoë\n" + LINE, ISO_8859_1);
    assertThat(tokens.find(HASH)).isPresent();
    Files.writeString(file, "\uFEFF# " + LINE + "\n{", UTF_16LE);
    assertThat(tokens.find(HASH)).isEmpty();
    Files.writeString(file, LINE);
    assertThat(tokens.find(HASH)).isPresent();
    Files.delete(file);
    assertThat(tokens.find(HASH)).isEmpty();
  }

  @Test
  void an_error_names_the_line_and_quotes_no_token() {
    for (String line :
        List.of(
            "secret",
            LINE.replace(HASH, "secret"),
            LINE.replace("call", "drain"),
            LINE.replace("prefixes", "prefix"),
            LINE.replace("cart/", ""),
            LINE.replace("shop", "twice"))) {
      assertThatThrownBy(() -> HttpTokens.parse(LINE + "\n" + line, Path.of("f")))
          .hasMessageStartingWith("f, line 2: expected")
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void the_port_is_off_by_default_and_needs_tokens_and_outside_loopback_a_secret() {
    assertThat(options(Map.of()).http()).isEmpty();
    assertThatThrownBy(() -> options(Map.of("ROSTER_HTTP_PORT", "0")))
        .hasMessageContaining("roster token");
    assertThatThrownBy(
            () ->
                options(
                    Map.of(
                        "ROSTER_HTTP_PORT",
                        "0",
                        "ROSTER_HTTP_TOKENS_FILE",
                        "f",
                        "ROSTER_HTTP_BIND",
                        "0.0.0.0")))
        .hasMessageContaining("outside loopback");
  }

  private static NodeOptions options(Map<String, String> environment) {
    return OptionsReader.layered(Path.of(""), environment, Map.of("roster.name", "a")).node();
  }
}
