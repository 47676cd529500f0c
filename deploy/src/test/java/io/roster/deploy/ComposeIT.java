package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Compose files against a node's options. */
class ComposeIT {

  @TempDir Path root;

  @Test
  void a_node_loads_the_shop_and_publishes_its_page_over_http_on_loopback() throws IOException {
    var options = options("a");

    assertThat(options.modules()).singleElement().matches(jar -> jar.endsWith("shop.jar"));
    assertThat(options.adminAllowsHttp()).isTrue();
    assertThat(service("a").get("ports"))
        .map(JsonNode::asText)
        .allMatch(port -> port.startsWith("127.0.0.1:"))
        .contains("127.0.0.1:7201:" + options.admin().getPort());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void a_node_waits_for_postgres_and_has_its_login(String name) throws IOException {
    var options = options(name);
    var postgres = service("postgres").get("environment");
    var passwordFile = postgres.get("POSTGRES_PASSWORD_FILE").asText();
    var mount = "store-password:" + Path.of(passwordFile).getParent();

    assertThat(options.storeUrl())
        .hasValue("jdbc:postgresql://postgres/" + postgres.get("POSTGRES_DB").asText());
    assertThat(options.storeUser()).isEqualTo(postgres.get("POSTGRES_USER").asText());
    assertThat(options.storePassword())
        .isEqualTo(Files.readString(new NodeEnvironment(root).resolve(passwordFile)).strip());
    assertThat(service(name).at("/depends_on/postgres/condition").asText())
        .isEqualTo("service_healthy");
    assertThat(service("secret").get("volumes")).map(JsonNode::asText).contains(mount);
    for (var reader : List.of(name, "postgres")) {
      assertThat(service(reader).get("volumes")).map(JsonNode::asText).contains(mount + ":ro");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void a_node_of_the_registry_is_one_of_three_voters(String name) throws IOException {
    new NodeEnvironment(root).assertRegistry(ComposeFile.REGISTRY.variables(name));
    assertThat(ComposeFile.REGISTRY.service(name).get("volumes"))
        .map(JsonNode::asText)
        .contains("data-" + name + ":/var/lib/roster");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void so_is_a_node_of_the_shop(String name) throws IOException {
    new NodeEnvironment(root).assertVoter(options(name));
    assertThat(service(name).get("volumes"))
        .map(JsonNode::asText)
        .contains("data-" + name + ":/var/lib/roster");
  }

  private NodeOptions options(String name) throws IOException {
    var node = service(name);
    var files = new NodeEnvironment(root);
    files.writeSecret("/etc/roster/secret");
    files.writeSecret("/etc/roster/token");
    files.writeSecret("/etc/roster/metrics-token");
    files.writeSecret("/etc/roster-store/password");
    files.writeCertificates("/etc/roster/certs/" + name);
    files.writeSecret(node.get("volumes").findValue("target").asText());
    return files.read(ComposeFile.SHOP.variables(name), Map.of());
  }

  private static JsonNode service(String name) throws IOException {
    return ComposeFile.SHOP.service(name);
  }
}
