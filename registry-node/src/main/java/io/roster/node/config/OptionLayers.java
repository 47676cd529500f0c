package io.roster.node.config;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.roster.net.internal.input.OptionNames;
import io.roster.net.internal.input.Quantities;
import io.roster.node.config.internal.Preflight;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.config.internal.SettingValues.Given;
import io.roster.node.config.internal.StoreUrl;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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
  private SettingValues settings = SettingValues.NONE;

  private OptionLayers() {}

  /** Merges a file, or none for the empty path, and then the other sources. */
  static OptionLayers merge(
      Path file, Map<String, String> environment, Map<String, Object> flags, Preflight preflight) {
    var layers = new OptionLayers();
    if (!file.toString().isEmpty()) {
      layers.addFile(file, environment, preflight);
    }
    layers.addEnvironment(environment);
    flags.forEach(layers::setFlag);
    layers.addShortSeeds(environment.getOrDefault("ROSTER_SEEDS", ""));
    new OptionNames(layers.keys).warnOfUnknownVariables(environment, layers::hasValue);
    return layers;
  }

  Config options() {
    return merged;
  }

  SettingValues settings() {
    return settings;
  }

  private void addFile(Path file, Map<String, String> environment, Preflight preflight) {
    var names = new OptionNames(Sets.union(keys, Set.of(BASE_PORT)));
    var values = new HashMap<String, Object>();
    var ofModules = new LinkedHashMap<String, Given>();
    for (var entry : ConfigFile.read(file, environment).entrySet()) {
      String name = entry.getKey();
      if (SettingValues.covers(name)) {
        Given given = setting(name, entry.getValue(), placeOf(entry.getValue().origin()));
        Given twin = ofModules.put(SettingValues.plain(name), given);
        if (twin != null) {
          preflight.refuse(
              new BadOption(given.toString(), "one spelling of the key", "also " + twin));
        }
        continue;
      }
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
                        : adviceFor(name, names))));
      }
    }
    Object basePort = values.remove(BASE_PORT);
    if (basePort != null) {
      preflight
          .option(() -> OptionsReader.ports(BASE_PORT, basePort(basePort)))
          .ifPresent(ports -> ports.forEach(this::set));
    }
    values.forEach(this::set);
    settings = settings.with(ofModules.values());
  }

  private static String adviceFor(String unknown, OptionNames names) {
    boolean mayBeOfModule =
        unknown.contains("setting")
            || (!unknown.startsWith("roster")
                && unknown.contains(".")
                && names.similar(unknown.replaceFirst("^\\w+", "roster")).isEmpty());
    return mayBeOfModule
        ? "The settings of a module go under roster.settings.SECTION."
        : names.advice(unknown);
  }

  /** The origin is that of the value, so it can be an included file or a variable. */
  private static String placeOf(ConfigOrigin origin) {
    String source = origin.withLineNumber(-1).description();
    return origin.lineNumber() > 0 ? source + ", line " + origin.lineNumber() : source;
  }

  private static Given setting(String key, ConfigValue value, String place) {
    return new Given(key, texts(value), place);
  }

  /** Numbers keep their spelling. */
  private static Object texts(ConfigValue value) {
    return switch (value.valueType()) {
      case LIST -> ((ConfigList) value).stream().map(OptionLayers::texts).toList();
      case OBJECT, NULL -> value.valueType();
      default -> text(value);
    };
  }

  private void setFlag(String key, Object value) {
    if (SettingValues.covers(key)) {
      var given = setting(key, ConfigValueFactory.fromAnyRef(value), "set in Java");
      settings = settings.with(List.of(given));
    } else {
      set(key, value);
    }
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
    settings =
        settings.with(
            new TreeMap<>(environment)
                .entrySet().stream()
                    .filter(it -> SettingValues.covers(it.getKey()))
                    .map(it -> new Given(it.getKey(), it.getValue(), "the environment"))
                    .toList());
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
