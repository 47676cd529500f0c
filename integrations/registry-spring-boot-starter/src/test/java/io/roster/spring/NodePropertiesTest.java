package io.roster.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.collect.Sets;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.net.internal.input.OptionNames;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.internal.SettingsReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

class NodePropertiesTest {

  private static final Path METADATA =
      Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

  @Test
  void keys_have_the_relaxed_names_lists_and_placeholders_of_spring() {
    var options =
        read(
            Map.of(
                "roster.name", "${pod}",
                "pod", "shop-0",
                "roster.cluster.seeds[0]", "a:1",
                "roster.cluster.seeds[1]", "b:2",
                "roster.cluster.forgetAfter", "2h",
                "roster.roles", "x,y"),
            Map.of());

    assertThat(options.name().value()).isEqualTo("shop-0");
    assertThat(options.seeds()).map(HostPort::toString).containsExactly("a:1", "b:2");
    assertThat(options.forgetAfter()).isEqualTo(Duration.ofHours(2));
    assertThat(options.roles()).containsExactly("x", "y");
  }

  record Shop(int cartMax, String banner, List<String> tags) {}

  @Test
  void a_module_reads_its_settings_from_the_properties_and_variables() {
    Map<String, Object> file =
        Map.of(
            "roster.name", "a",
            "roster.settings.shop.cartMax", 1,
            "roster.settings.shop.banner", "from ${roster.name}",
            "roster.settings.shop.tags[0]", "x,y",
            "roster.settings.shop.tags[1]", "z",
            "roster.settings.newer.key", "${NOT_SET}");

    assertThat(shop(read(file, Map.of()))).isEqualTo(new Shop(1, "from a", List.of("x,y", "z")));
    for (String variable :
        List.of("ROSTER_SETTINGS_SHOP_CART_MAX", "ROSTER_SETTINGS_SHOP_CARTMAX")) {
      assertThat(shop(read(file, Map.of(variable, "2", "ROSTER_SETTINGS_SHOP_TAGS", "p,q"))))
          .isEqualTo(new Shop(2, "from a", List.of("p", "q")));
    }
  }

  @Test
  void a_variable_that_ends_with_a_number_is_an_item_only_beside_a_first_one() {
    Map<String, Object> variables =
        Map.of(
            "ROSTER_SETTINGS_SHOP_TIER_1", "gold",
            "ROSTER_SETTINGS_SHOP_TAGS_0", "p",
            "ROSTER_SETTINGS_SHOP_TAGS_1", "q");

    var settings = read(Map.of("roster.name", "a"), variables).settings();

    assertThat(settings.find("roster.settings.shop.tier-1").orElseThrow().value())
        .isEqualTo("gold");
    assertThat(settings.find("roster.settings.shop.tags").orElseThrow().value())
        .isEqualTo(List.of("p", "q"));
  }

  @Test
  void a_wrong_setting_has_its_file_and_line_but_not_its_value() throws IOException {
    String yaml =
        "roster:\n  name: a\n  settings.shop:\n    cart-max: hunter2\n    banner: ${NOT_SET}";
    var environment = new StandardEnvironment();
    new YamlPropertySourceLoader()
        .load("file", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8), "shop.yaml"))
        .forEach(environment.getPropertySources()::addLast);

    assertThatThrownBy(() -> shop(NodeProperties.read(new RosterSettings(environment))))
        .hasMessageContainingAll("shop.cart-max", "shop.yaml] - 4:", "a placeholder for NOT_SET")
        .hasMessageNotContaining("hunter2");
  }

  private static Record shop(NodeOptions options) {
    return new SettingsReader(options.settings()).read("shop", Shop.class).orElseThrow();
  }

  @Test
  void no_property_takes_an_unresolved_placeholder_for_its_value() {
    for (String key : Sets.union(OptionsReader.defaults().keySet(), RosterSettings.STARTER_KEYS)) {
      var environment = new StandardEnvironment();
      Map<String, Object> file = Map.of(key, "hunter2${inner}", "inner", "${NOT_SET}");
      environment.getPropertySources().addLast(new MapPropertySource("file", file));

      assertThatThrownBy(() -> new RosterSettings(environment).text(key))
          .isInstanceOf(RosterStartupException.class)
          .hasMessageContainingAll(key, "a placeholder for NOT_SET")
          .hasMessageNotContaining("hunter2");
    }
    assertThatThrownBy(
            () -> read(Map.of("roster.name", "a", "roster.roles[0]", "${NOT_SET}"), Map.of()))
        .hasMessageContainingAll("roster.roles", "NOT_SET");
  }

  @Test
  void the_variables_of_roster_node_apply_and_a_single_port_overrides_the_base_port() {
    var options =
        read(
            Map.of("roster.name", "a", "roster.port", 8000),
            Map.of("ROSTER_LISTEN_LINK_PORT", "9", "ROSTER_LOG_LEVEL", "not an option"));

    assertThat(List.of(options.gossipPort(), options.linkPort(), options.admin().getPort()))
        .containsExactly(8000, 9, 8200);
  }

  @Test
  void the_variable_of_a_kubernetes_service_named_roster_is_not_a_port() {
    var options = read(Map.of("roster.name", "a"), Map.of("ROSTER_PORT", "tcp://10.0.0.1:7101"));

    assertThat(options.gossipPort()).isEqualTo(7001);
  }

  @Test
  void values_have_the_spellings_of_roster_node() {
    var options =
        read(
            Map.of(
                "roster.name", "a ",
                "roster.cluster.seeds", "a:1 b:2",
                "roster.cluster.unencrypted", "TRUE",
                "roster.stop.drain", "PT90S",
                "roster.stop.rest", "1m30s"),
            Map.of());

    assertThat(options.name().value()).isEqualTo("a");
    assertThat(options.seeds()).hasToString("[a:1, b:2]");
    assertThat(options.security().unencrypted()).isTrue();
    assertThat(options.drainTimeout()).hasSeconds(90).isEqualTo(options.stopTimeout());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          weight: 0.5          | expected a whole number, got: 0.5
          port: 7001.5         | expected a whole number, got: 7001.5
          mailbox-max: 100.000 | ambiguous
          seeds: a:1           | got: roster.seeds. Did you mean roster.cluster.seeds?
          """)
  void unclear_yaml_is_refused_with_the_cause(String line, String message) throws IOException {
    var yaml = new ByteArrayResource(("roster:\n  name: a\n  " + line).getBytes(UTF_8));
    var environment = new StandardEnvironment();
    new YamlPropertySourceLoader()
        .load("file", yaml)
        .forEach(environment.getPropertySources()::addFirst);

    assertThatThrownBy(() -> NodeProperties.read(new RosterSettings(environment)))
        .isInstanceOf(RosterStartupException.class)
        .hasMessageContaining(message);
  }

  @Test
  void only_a_variable_that_nothing_reads_logs_a_warning() {
    var logger = (Logger) LoggerFactory.getLogger(OptionNames.class);
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.addAppender(log);
    try {
      var _ =
          read(
              Map.of("roster.name", "a", "roster.weight", "${ROSTER_WIGHT}"),
              Map.of(
                  "ROSTER_SEEDS", "a:1",
                  "ROSTER_WIGHT", "2",
                  "ROSTER_DATADIR", "/var/roster",
                  "ROSTER_ROLES_0", "web",
                  "ROSTER_SERVICE_HOST", "10.0.0.1"));
    } finally {
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("ROSTER_SEEDS", "Did you mean ROSTER_CLUSTER_SEEDS?");
  }

  @Test
  void the_metadata_for_editors_lists_every_key_with_its_default() throws IOException {
    var listed = new TreeMap<String, String>();
    var metadata = JsonParser.parseString(Files.readString(METADATA)).getAsJsonObject();
    for (JsonElement element : metadata.getAsJsonArray("properties")) {
      var property = element.getAsJsonObject();
      listed.put(
          property.get("name").getAsString(),
          property.has("defaultValue") ? property.get("defaultValue").getAsString() : "");
    }
    var expected = new TreeMap<String, String>();
    OptionsReader.defaults()
        .forEach((key, value) -> expected.put(key, value instanceof List<?> ? "" : "" + value));

    assertThat(listed).containsKeys(RosterSettings.STARTER_KEYS.toArray(String[]::new));
    listed.keySet().removeAll(RosterSettings.STARTER_KEYS);
    assertThat(listed).as("%s against reference.conf", METADATA).isEqualTo(expected);
  }

  private static NodeOptions read(Map<String, Object> file, Map<String, Object> variables) {
    var environment = new StandardEnvironment();
    var system = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(system, new SystemEnvironmentPropertySource(system, variables));
    environment.getPropertySources().addLast(new MapPropertySource("file", file));
    return NodeProperties.read(new RosterSettings(environment));
  }
}
