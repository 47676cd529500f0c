package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Checks the Compose file against a node's options. */
class ComposeIT {

  @TempDir Path root;

  @Test
  void a_node_loads_the_shop_and_publishes_its_page_over_http_on_loopback() throws IOException {
    // Unlike Jackson, SnakeYAML resolves anchors.
    Object yaml = new Yaml().load(Files.readString(Path.of("compose.yaml")));
    JsonNode node = new ObjectMapper().valueToTree(yaml).at("/services/a");
    var files = new NodeEnvironment(root);
    files.writeSecret("/etc/roster/secret");
    files.writeSecret("/etc/roster/token");
    files.writeCertificates("/etc/roster/certs/a");
    files.writeSecret(node.get("volumes").findValue("target").asText());
    var variables = new HashMap<String, String>();
    node.get("environment").forEachEntry((name, value) -> variables.put(name, value.asText()));

    var options = files.read(variables, Map.of());

    assertThat(options.modules()).singleElement().matches(jar -> jar.endsWith("shop.jar"));
    assertThat(options.adminAllowsHttp()).isTrue();
    assertThat(node.get("ports"))
        .map(JsonNode::asText)
        .allMatch(port -> port.startsWith("127.0.0.1:"))
        .contains("127.0.0.1:7201:" + options.admin().getPort());
  }
}
