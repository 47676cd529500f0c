package io.roster.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import io.roster.net.internal.input.Quantities;
import io.roster.node.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ConfigFileTest {

  private static final String HOCON =
      """
      roster {
        name = a
        port = 8000
        cluster { seeds = "a:7001, b:7002", unencrypted = TRUE }
        roles = ['web', 'api']
        dataDir = "/var/roster"
        stop.drain = PT90S
      }
      """;
  private static final String YAML =
      """
      roster:
        name: ${POD}   # unique
        port: ${BASE:8000}
        cluster:
          seeds: a:7001, b:7002
          unencrypted: Yes
        roles:
          - web
          - api
        data_dir: /var/roster
        stop.drain: 1m30s
        weight:
      """;
  private static final String PROPERTIES =
      """
      roster.name=a\s
      roster.port = 8000
      roster.cluster.seeds=a:7001 b:7002
      roster.cluster.unencrypted: True
      roster.roles[0]=web
      roster.roles[1]=api
      roster.data-dir="/var/roster"
      roster.stop.drain=90sec
      roster.weight=
      """;
  private static final String JSON =
      """
      {"roster": {"name": "a", "port": "8000", "roles": "web,api", "data-dir": "/var/roster",
        "cluster.seeds": ["a:7001", "b:7002"], "cluster": {"unencrypted": true},
        "stop": {"drain": "90S"}, "weight": null}}
      """;

  @TempDir private Path folder;

  static Stream<Arguments> formats() {
    return Stream.of(
        arguments("node.conf", HOCON),
        arguments("hocon", HOCON),
        arguments("node.yml", YAML),
        arguments("yaml", YAML),
        arguments("node.properties", PROPERTIES),
        arguments("node.json", JSON));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("formats")
  void every_format_gives_the_same_options_however_it_is_saved(String name, String text)
      throws IOException {
    for (byte[] saved :
        List.of(
            text.getBytes(UTF_8),
            ("\uFEFF" + text).getBytes(UTF_8),
            ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE),
            text.replace("\n", "\r").getBytes(UTF_8))) {
      var options = read(name, saved);

      assertThat(options.name().value()).isEqualTo("a");
      assertThat(options.linkPort()).isEqualTo(8100);
      assertThat(options.seeds()).hasToString("[a:7001, b:7002]");
      assertThat(options.security().unencrypted()).isTrue();
      assertThat(options.roles()).containsExactly("api", "web");
      assertThat(options.dataDirectory()).contains(Path.of("/var/roster"));
      assertThat(options.drainTimeout()).hasSeconds(90);
      assertThat(options.weight()).isOne();
    }
  }

  @Test
  void a_bare_number_stays_milliseconds_and_logs_a_warning() throws IOException {
    try (var log = new LogLines(Quantities.class)) {
      var options = read("node.conf", "roster { name = a, stop.drain = 30 }");

      assertThat(options.drainTimeout()).hasMillis(30);
      assertThat(log.all())
          .singleElement()
          .asString()
          .contains("WARN option roster.stop.drain", "milliseconds", "30s");
    }
  }

  @Test
  void yaml_may_have_the_no_break_spaces_of_a_web_page() throws IOException {
    var options = read("node.yaml", "roster:\n\u00A0 name:\u00A0a\n\u00A0\u00A0weight: 2");

    assertThat(options.name().value()).isEqualTo("a");
    assertThat(options.weight()).isEqualTo(2);
  }

  @Test
  void a_property_keeps_what_looks_like_a_comment_and_logs_a_warning() throws IOException {
    String path = "/var/roster # data";
    try (var log = new LogLines(ConfigFile.class)) {
      var options = read("node.properties", "roster.name=a\nroster.data-dir=" + path);

      assertThat(options.dataDirectory()).contains(Path.of(path));
      assertThat(log.all()).singleElement().asString().startsWith("WARN option roster.data-dir");
    }
  }

  @Test
  void a_tilde_is_the_home_directory() throws IOException {
    var options = read("node.conf", "roster { name = a, data-dir = \"~/roster\" }");

    assertThat(options.dataDirectory().orElseThrow()).isAbsolute().hasFileName("roster");
  }

  @Test
  void a_file_includes_its_neighbour() throws IOException {
    Files.writeString(folder.resolve("common.conf"), "roster.weight = 2");

    var options = read("node.conf", "\uFEFFinclude \"common.conf\"\nroster.name = a");

    assertThat(options.weight()).isEqualTo(2);
  }

  @Test
  void an_include_that_would_not_be_found_is_refused() {
    byte[] text = "\uFEFFroster { name = a, include \"common.conf\" }".getBytes(UTF_16LE);

    assertThatThrownBy(() -> read("node.conf", text)).hasMessageContaining("includes others");
  }

  @Test
  void a_file_over_the_limit_is_refused() throws IOException {
    String full = Strings.padEnd("roster.name = a #", 1 << 20, 'x');

    assertThat(read("node.conf", full).name().value()).isEqualTo("a");
    assertThatThrownBy(() -> read("node.conf", full + "x")).hasMessageContaining("at most 1048576");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          conf       | roster.weight = 0.5                  | expected a whole number, got: 0.5
          json       | {"roster": {"weight": 1.5}}          | expected a whole number, got: 1.5
          json       | {"roster": {"weight": 1,}}           | expected a strict JSON file
          json       | {"roster": {}, "roster": {}}         | duplicate
          yaml       | roster { weight = 2 }                | expected lines of KEY: VALUE
          conf       | # Zoë                                | another encoding, such as Latin-1
          conf       | roster.mailbox-max = 100.000         | 100.000, which is ambiguous
          yaml       | roster.mailbox-max: 100.000          | 100.000, which is ambiguous
          conf       | roster.data-dir = "/var/zoë"         | another encoding, such as Latin-1
          properties | roster.data-dir=/var/zoë             | another encoding, such as Latin-1
          conf       | roster.cluster.seeds = "http://a:1"  | not a URL
          conf       | roster { dataDir = a, data-dir = b } | one spelling of the key
          yaml       | roster:~  weight: 1~  weight: 2      | line 3: roster.weight is set twice
          yaml       | roster:~  weight: ${WEIGHT}          | a placeholder for WEIGHT
          yaml       | roster: &all~  cluster: *all         | at most 8 levels
          yaml       | - roster                             | expected lines of KEY: VALUE
          yaml       | roster.ready-within: 5s              | Only a Spring application has it
          yaml       | spring.application.name: shop        | Only a Spring application has it
          conf       | roster.mailbox-max = 100,000         | write numbers without one
          conf       | roster.cluster.secret = hunter2@x    | line 1: an error at or after a secret
          yaml       | roster.cluster.secret: *hunter2      | line 1: an error at or after a secret
          """)
  void an_unclear_file_is_refused_with_the_cause(String extension, String lines, String message) {
    String name = "node." + extension;
    byte[] text = lines.replace('~', '\n').getBytes(ISO_8859_1);

    assertThatThrownBy(() -> read(name, text, Map.of("roster.name", "a")))
        .isInstanceOf(BadOption.class)
        .hasMessageContaining(message)
        .satisfies(e -> assertThat(Throwables.getStackTraceAsString(e)).doesNotContain("hunter2"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "roster.cluster.seed, roster.cluster.seeds",
    "roster.seeds, roster.cluster.seeds",
    "roster.wieght, roster.weight",
    "rooster.weight, roster.weight",
    "weight, roster.weight",
    "roster.bind, roster.admin.bind or roster.http.bind or roster.listen.bind",
    "roster.cluster, roster.cluster.name",
    "roster.listen.seeds, roster.cluster.seeds",
    "roster.data-directory, roster.data-dir",
    "ROSTER_DATA_DIR, roster.data-dir"
  })
  void an_unknown_key_is_refused_with_only_the_nearest(String key, String nearest) {
    assertThatThrownBy(() -> read("node.conf", key + " = 1"))
        .hasMessageStartingWith("option " + key + ": ")
        .hasMessageEndingWith("node.conf. Did you mean " + nearest + "?");
  }

  private NodeOptions read(String name, String text) throws IOException {
    return read(name, text.getBytes(UTF_8));
  }

  private NodeOptions read(String name, byte[] bytes) throws IOException {
    return read(name, bytes, Map.of());
  }

  private NodeOptions read(String name, byte[] bytes, Map<String, Object> flags)
      throws IOException {
    Path file = Files.write(folder.resolve(name), bytes);
    return OptionsReader.layered(file, Map.of("POD", "a"), flags).node();
  }
}
