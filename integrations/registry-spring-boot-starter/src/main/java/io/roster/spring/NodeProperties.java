package io.roster.spring;

import io.roster.net.internal.input.Quantities;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.config.internal.SettingValues.Given;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * Passes properties to the reader of {@code roster node}, so both have the same keys and checks.
 *
 * <p>A {@code @ConfigurationProperties} class would repeat every key, default and check of {@code
 * reference.conf}.
 */
final class NodeProperties {

  /**
   * The numbers that can have a thousands separator and are also valid without their last group.
   */
  private static final List<String> COUNTS =
      List.of("roster.mailbox-max", "roster.store-shards", "roster.store-connections");

  private NodeProperties() {}

  static NodeOptions read(RosterSettings settings) {
    var defaults = OptionsReader.defaults();
    settings.refuseUnknownKeys("a node", defaults.keySet());
    if (settings.text("roster.name").isEmpty()) {
      throw new RosterStartupException(
          "expected the property roster.name for a node, roster.client.addresses for a client, or"
              + " roster.enabled=false, got: none of them");
    }
    COUNTS.forEach(key -> refuseDecimal(settings, key));
    try {
      var values = new HashMap<String, Object>();
      settings
          .text(RosterSettings.PORT)
          // Kubernetes sets ROSTER_PORT to a URL if a service is named roster.
          .filter(text -> !text.contains("://"))
          .flatMap(given -> settings.parse(RosterSettings.PORT, Quantities::wholeInt))
          .ifPresent(port -> values.putAll(OptionsReader.ports(RosterSettings.PORT, port)));
      defaults.forEach(
          (key, value) -> {
            var given =
                value instanceof List<?>
                    ? settings.get(key, Bindable.listOf(String.class))
                    : settings.text(key);
            given.ifPresent(it -> values.put(key, it));
          });
      return OptionsReader.layered(Path.of(""), Map.of(), values)
          .node()
          .withSettings(ofModules(settings.environment()));
    } catch (IllegalArgumentException e) {
      throw new RosterStartupException(e);
    }
  }

  /** Placeholders that Spring cannot resolve stay, and are refused only if a module reads them. */
  private static SettingValues ofModules(Environment environment) {
    var placeholders = new PropertySourcesPlaceholdersResolver(environment);
    var found = new LinkedHashMap<String, Given>();
    for (var source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        // A list comes whole from one source.
        var binder = new Binder(List.of(source), placeholders);
        for (var name : names.filter(RosterSettings.OF_MODULES::isAncestorOf)) {
          // Spring takes a number at the end of any variable for an index.
          boolean isItem =
              name.isNumericIndex(name.getNumberOfElements() - 1)
                  && source.getConfigurationProperty(name.getParent().append("[0]")) != null;
          var key = isItem ? name.getParent() : name;
          ConfigurationProperty property = source.getConfigurationProperty(name);
          String spelling = key.toString().replaceFirst("\\[(\\d+)]$", "-$1");
          if (property != null && SettingValues.covers(spelling)) {
            found.computeIfAbsent(
                SettingValues.plain(spelling),
                unused ->
                    new Given(
                        spelling,
                        isItem
                            ? binder.bind(key, Bindable.listOf(String.class)).orElseGet(List::of)
                            : binder.bind(key, Bindable.of(String.class)).orElseGet(() -> ""),
                        String.valueOf(property.getOrigin())));
          }
        }
      }
    }
    return SettingValues.NONE.with(found.values());
  }

  /** Spring's YAML reader turns 100.000 into 100.0, and the original text is lost. */
  private static void refuseDecimal(RosterSettings settings, String key) {
    if (settings.get(key, Bindable.of(Object.class)).orElse("") instanceof Double number
        && number < 1_000) {
      throw new RosterStartupException(
          "option %s: expected a whole number, got: %s; a point is ambiguous, so write only digits"
              .formatted(key, number));
    }
  }
}
