package io.roster.spring;

import io.roster.net.internal.input.OptionNames;
import io.roster.net.internal.input.Quantities;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Reads {@code roster.*} from Spring's environment, with its relaxed names and placeholders. */
record RosterSettings(Environment environment) {

  static final String ADDRESSES = "roster.client.addresses";
  static final String ENABLED = "roster.enabled";
  static final String PORT = "roster.port";
  static final String READY_WITHIN = "roster.ready-within";
  static final String USE_DATA_SOURCE = "roster.use-data-source";

  /** The keys that {@code reference.conf} does not have. */
  static final Set<String> STARTER_KEYS =
      Set.of(ENABLED, ADDRESSES, PORT, READY_WITHIN, USE_DATA_SOURCE);

  private static final Logger LOG = LoggerFactory.getLogger(RosterSettings.class);
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("roster");

  <T> Optional<T> get(String key, Bindable<T> type) {
    return Optional.ofNullable(Binder.get(environment).bind(key, type).orElse(null));
  }

  Optional<String> text(String key) {
    return get(key, Bindable.of(String.class)).filter(text -> !text.isEmpty());
  }

  List<String> list(String key) {
    return get(key, Bindable.listOf(String.class)).orElse(List.of());
  }

  /** The value of a key, parsed as {@code roster node} does it. */
  <T> Optional<T> parse(String key, Function<String, T> parser) {
    try {
      return text(key).map(parser);
    } catch (IllegalArgumentException e) {
      throw new RosterStartupException("option " + key + ": " + e.getMessage());
    }
  }

  /** In lower case, because M means minutes in Spring. */
  Duration readyWithin() {
    return parse(
            READY_WITHIN, text -> Quantities.duration(READY_WITHIN, text.toLowerCase(Locale.ROOT)))
        .orElse(Duration.ofSeconds(60));
  }

  /** Only warns of system properties and environment variables: other programs may set them. */
  void refuseUnknownKeys(String owner, Collection<String> keys) {
    var known = new TreeSet<>(keys);
    known.addAll(STARTER_KEYS);
    var options = new OptionNames(known);
    for (var source : ConfigurationPropertySources.get(environment)) {
      if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource variables) {
        options.warnOfUnknownVariables(unbound(variables.getSource(), known), this::hasValue);
      } else if (source instanceof IterableConfigurationPropertySource names) {
        for (var name : names.filter(PREFIX::isAncestorOf)) {
          var key = name.isLastElementIndexed() ? name.getParent() : name;
          if (known.stream().map(ConfigurationPropertyName::of).anyMatch(key::equals)) {
            continue;
          }
          String advice = options.advice(key.toString());
          if (new UnboundElementsSourceFilter().apply(source)) {
            throw new RosterStartupException(
                "expected a property of %s, got: %s. %s".formatted(owner, name, advice));
          }
          if (!options.nearest(key.toString()).isEmpty()) {
            LOG.warn("ignoring the system property {}, which is no option. {}", name, advice);
          }
        }
      }
    }
  }

  /** Without the other spellings that Spring reads, such as ROSTER_DATADIR and ROSTER_ROLES_0. */
  private static Map<String, String> unbound(Map<String, Object> variables, Set<String> keys) {
    var names = new HashSet<String>();
    for (String key : keys) {
      names.add(OptionNames.variable(key));
      names.add(OptionNames.variable(key.replace("-", "")));
    }
    var unbound = new HashMap<String, String>();
    variables.forEach(
        (name, value) -> {
          if (!names.contains(OptionNames.variable(name).replaceFirst("_\\d+_?$", ""))) {
            unbound.put(name, value.toString());
          }
        });
    return unbound;
  }

  private boolean hasValue(String key, String value) {
    return text(key).equals(Optional.of(value));
  }
}
