package io.roster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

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
