package io.roster.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.yaml.snakeyaml.Yaml;

/** Reads the services of a shipped Compose file. */
record ComposeFile(Path path) {

  static final ComposeFile SHOP = new ComposeFile(Path.of("compose.yaml"));
  static final ComposeFile REGISTRY = new ComposeFile(Path.of("registry/compose.yaml"));

  JsonNode service(String name) throws IOException {
    // Unlike Jackson, SnakeYAML resolves anchors.
    Object yaml = new Yaml().load(Files.readString(path));
    return new ObjectMapper().valueToTree(yaml).at("/services/" + name);
  }

  Map<String, String> variables(String name) throws IOException {
    var variables = new HashMap<String, String>();
    service(name).path("environment").forEachEntry((key, it) -> variables.put(key, it.asText()));
    return variables;
  }
}
