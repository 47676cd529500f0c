package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Throwables;
import io.roster.node.cli.Main;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.internal.Databases;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreOptionsTest {

  private static final String URL = "jdbc:postgresql://127.0.0.1/shop";

  @Test
  void memory_is_a_chosen_store_without_a_database() {
    NodeOptions options = read(Map.of("ROSTER_STORE", "memory"));

    assertThat(options.hasStore()).isTrue();
    assertThat(options.storeUrl()).isEmpty();
    assertThat(read(Map.of()).hasStore()).isFalse();
  }

  @Test
  void the_password_comes_from_the_environment_or_a_file(@TempDir Path folder) throws IOException {
    var file = Files.writeString(folder.resolve("password"), "from-file\n");

    var options =
        read(
            Map.of(
                "ROSTER_STORE",
                URL,
                "ROSTER_STORE_USER",
                "bob",
                "ROSTER_STORE_PASSWORD",
                "hunter2"));

    assertThat(options.storeUrl()).contains(URL);
    assertThat(options.storeUser()).isEqualTo("bob");
    assertThat(options.storePassword()).isEqualTo("hunter2");
    assertThat(read(Map.of("ROSTER_STORE_PASSWORD_FILE", file.toString())).storePassword())
        .isEqualTo("from-file");
    assertThat(read(Map.of("ROSTER_STORE_PASSWORD_FILE", file.toString())).storePasswordFile())
        .contains(file);
  }

  @Test
  void a_node_needs_two_connections() {
    assertThat(read(Map.of("ROSTER_STORE_CONNECTIONS", "2")).storeConnections()).isEqualTo(2);
    assertThatThrownBy(() -> read(Map.of("ROSTER_STORE_CONNECTIONS", "1")))
        .hasMessageContainingAll("roster.store-connections", "2 to 64");
  }

  @Test
  void the_timeout_has_a_range() {
    assertThat(read(Map.of("ROSTER_STORE_TIMEOUT", "30s")).storeTimeout()).hasSeconds(30);
    assertThatThrownBy(() -> read(Map.of("ROSTER_STORE_TIMEOUT", "30ms")))
        .hasMessageContainingAll("roster.store-timeout", "from 1s to 10m, got: 30ms");
  }

  @Test
  void credentials_are_taken_out_of_the_url() {
    var url = StoreUrl.parse("jdbc:postgresql://a:1,[::1]:2/shop?user=bob&ssl&password=a%26b&x=1");

    assertThat(url)
        .hasToString("jdbc:postgresql://a:1,[::1]:2/shop")
        .isEqualTo(
            new StoreUrl.Postgres(
                url.location(), "?ssl&x=1", Map.of("user", "bob", "password", "a&b")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hunter2",
        "postgres://bob:hunter2@db/shop",
        "jdbc:mysql://db/shop?password=hunter2",
        "jdbc:postgresql:",
        "jdbc:postgresql://bob:hunter2@db/shop",
        "jdbc:postgresql://bob:hunter2/shop",
        "jdbc:postgresql://db?password=hunter2",
        "jdbc:postgresql://db:70000/shop?password=hunter2",
        "jdbc:postgresql://db/shop/more?password=hunter2",
        "jdbc:postgresql://db/shop;password=hunter2",
        "jdbc:postgresql://db/shop&password=hunter2",
        "jdbc:postgresql://db/shop?user=bob?password=hunter2",
        "jdbc:postgresql://db/shop?password=%hunter2",
        "jdbc:sqlite:",
        "jdbc:sqlite::memory:",
        "jdbc:sqlite:file:shop?mode=memory",
        "jdbc:sqlite:shop.db?password=hunter2"
      })
  void other_urls_are_refused_without_their_password(String url) {
    assertRefused(() -> read(Map.of("ROSTER_STORE", url)), "option roster.store: expected jdbc:");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "roster.store = [\"" + URL + "?password=hunter2\"]",
        "roster.store \"" + URL + "?password=hunter2\"",
        "roster.store-password = [hunter2]",
        "roster.store-password hunter2"
      })
  void a_malformed_file_is_refused_without_its_password(String text, @TempDir Path folder)
      throws IOException {
    var file = Files.writeString(folder.resolve("node.conf"), text);

    assertRefused(
        () -> OptionsReader.layered(file, Map.of("ROSTER_NAME", "a"), Map.of()).node(), "option ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--stor=" + URL + "?password=hunter2",
        URL + "?password=hunter2",
        "--store-password=hunter2"
      })
  void a_wrong_argument_is_refused_without_its_password(String argument) {
    var output = new StringWriter();

    int code = Main.run(new PrintWriter(output), new PrintWriter(output), "node", argument);

    assertThat(code).isEqualTo(2);
    assertThat(output.toString()).contains("expected").doesNotContain("hunter2");
  }

  @Test
  void a_store_needs_its_artifact() throws StoreException {
    assertThat(Databases.open(read(Map.of()))).isEmpty();
    assertThatThrownBy(() -> Databases.open(read(Map.of("ROSTER_STORE", URL))))
        .hasMessageContaining("io.roster:registry-sql");
  }

  private static NodeOptions read(Map<String, String> environment) {
    return OptionsReader.layered(Path.of(""), environment, Map.of("roster.name", "a")).node();
  }

  private static void assertRefused(ThrowingCallable reading, String start) {
    assertThatThrownBy(reading)
        .hasMessageStartingWith(start)
        .hasMessageNotContaining("\n")
        .satisfies(e -> assertThat(Throwables.getStackTraceAsString(e)).doesNotContain("hunter2"));
  }
}
