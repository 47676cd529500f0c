package io.roster.node.config;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.roster.net.internal.input.OptionNames;
import io.roster.net.internal.input.Quantities;
import io.roster.node.config.internal.Preflight;
import io.roster.node.config.internal.StoreUrl;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Merges the defaults, a file, the environment and flags. It checks the keys, not the values. */
final class OptionLayers {

  /** Sets all four ports in a file, as {@code --port} does. */
  private static final String BASE_PORT = "roster.port";

  private static final String SEEDS = "roster.cluster.seeds";

  private static final String OF_SPRING =
      "(spring|server|management|logging)\\..*|(?i)roster\\.(enabled|ready-?within|use-?data-?source|client\\.addresses)";

  private final Config reference = OptionsReader.reference();
  private final Set<String> keys = OptionsReader.defaults().keySet();
  private Config merged = reference;

  private OptionLayers() {}

  /** Merges a file, or none for the empty path, and then the other sources. */
  static Config merge(
      Path file, Map<String, String> environment, Map<String, Object> flags, Preflight preflight) {
    var layers = new OptionLayers();
    if (!file.toString().isEmpty()) {
      layers.addFile(file, environment, preflight);
    }
    layers.addEnvironment(environment);
    flags.forEach(layers::set);
    layers.addShortSeeds(environment.getOrDefault("ROSTER_SEEDS", ""));
    new OptionNames(layers.keys).warnOfUnknownVariables(environment, layers::hasValue);
    return layers.merged;
  }

  private void addFile(Path file, Map<String, String> environment, Preflight preflight) {
    var names = new OptionNames(Sets.union(keys, Set.of(BASE_PORT)));
    var values = new HashMap<String, Object>();
    for (var entry : ConfigFile.read(file, environment).entrySet()) {
      String name = entry.getKey();
      var key = names.find(name);
      if (key.isPresent()) {
        if (values.put(key.get(), entry.getValue()) != null) {
          preflight.refuse(new BadOption(key.get(), "one spelling of the key", "two in " + file));
        }
      } else if (!isOfAnotherLibrary(name)) {
        preflight.refuse(
            new BadOption(
                StoreUrl.hideIn(name),
                "the key of an option",
                "an unknown key in "
                    + file
                    + ". "
                    + (name.matches(OF_SPRING)
                        ? "Only a Spring application has it."
                        : names.advice(name))));
      }
    }
    Object basePort = values.remove(BASE_PORT);
    if (basePort != null) {
      preflight
          .option(() -> OptionsReader.ports(BASE_PORT, basePort(basePort)))
          .ifPresent(ports -> ports.forEach(this::set));
    }
    values.forEach(this::set);
  }

  /** Other jars on the class path can have a {@code reference.conf} too. */
  private boolean isOfAnotherLibrary(String name) {
    return name.matches("(?!roster\\b)[\\w-]+(\\.[\\w-]+)*") && reference.hasPathOrNull(name);
  }

  private static int basePort(Object value) {
    try {
      return Quantities.wholeInt(text(value));
    } catch (IllegalArgumentException e) {
      throw new BadOption(BASE_PORT, e);
    }
  }

  private void addEnvironment(Map<String, String> environment) {
    for (String key : keys) {
      String variable = OptionNames.variable(key);
      String value = environment.get(variable);
      if (value != null && !OptionNames.isOfService(variable, value)) {
        boolean isList = reference.getValue(key).valueType() == ConfigValueType.LIST;
        set(key, isList ? Splitter.on(',').splitToList(value) : value);
      }
    }
  }

  /** Without seeds, the node would form a cluster of its own. Any other source of them wins. */
  private void addShortSeeds(String seeds) {
    if (!seeds.isBlank() && text(merged.getValue(SEEDS)).isBlank()) {
      set(SEEDS, Splitter.on(',').splitToList(seeds));
    }
  }

  /** A template leaves a value empty to keep the default of a number, size, duration or boolean. */
  private void set(String key, Object value) {
    boolean isUnset =
        keys.contains(key)
            && text(reference.getValue(key)).matches("\\d+[a-zA-Z]*|true|false")
            && text(value).isBlank();
    if (!isUnset) {
      merged = merged.withValue(key, ConfigValueFactory.fromAnyRef(value));
    }
  }

  private boolean hasValue(String key, String value) {
    var given = merged.getValue(key);
    return !given.equals(reference.getValue(key)) && text(given).equals(value);
  }

  /** A value as it was written, and a list with commas. */
  private static String text(Object value) {
    var config = ConfigFactory.parseMap(Map.of("value", value));
    return config.getAnyRef("value") instanceof Iterable<?> items
        ? Joiner.on(',').useForNull("").join(items)
        : config.getString("value");
  }
}
