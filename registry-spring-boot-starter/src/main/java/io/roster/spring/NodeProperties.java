package io.roster.spring;

import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;

/**
 * Passes properties to the reader of {@code roster node}, so both have the same keys and checks.
 */
final class NodeProperties {

  private NodeProperties() {}

  static NodeOptions read(RosterSettings settings) {
    var defaults = OptionsReader.defaults();
    settings.refuseUnknownKeys(defaults.keySet());
    if (settings.text("roster.name").isEmpty()) {
      throw new RosterStartupException(
          "expected the property roster.name for a node, roster.client.addresses for a client, or"
              + " roster.enabled=false, got: none of them");
    }
    try {
      var values = new HashMap<String, Object>();
      settings
          .text(RosterSettings.PORT)
          // Kubernetes sets ROSTER_PORT to a URL if a service is named roster.
          .filter(text -> !text.contains("://"))
          .flatMap(_ -> settings.get(RosterSettings.PORT, Bindable.of(Integer.class)))
          .ifPresent(port -> values.putAll(OptionsReader.ports(RosterSettings.PORT, port)));
      defaults.forEach(
          (key, value) -> {
            var given =
                value instanceof List<?>
                    ? settings.get(key, Bindable.listOf(String.class))
                    : settings.text(key);
            given.ifPresent(it -> values.put(key, it));
          });
      return OptionsReader.layered(Path.of(""), Map.of(), values).node();
    } catch (IllegalArgumentException e) {
      throw new RosterStartupException(e);
    }
  }
}
