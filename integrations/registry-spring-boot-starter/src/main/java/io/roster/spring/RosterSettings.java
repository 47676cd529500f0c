package io.roster.spring;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.input.OptionNames;
import io.roster.net.internal.input.Placeholders;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Reads {@code roster.*} from Spring's environment, with its relaxed names and placeholders. */
record RosterSettings(Environment environment) {

  static final String ADDRESSES = "roster.client.addresses";
  static final String REBALANCING = "roster.client.rebalancing";
  static final String ENABLED = "roster.enabled";
  static final String PORT = "roster.port";
  static final String READY_WITHIN = "roster.ready-within";
  static final String USE_DATA_SOURCE = "roster.use-data-source";
  static final String CLOUD_ENABLED = "roster.cloud.enabled";
  static final String CLOUD_HOST = "roster.cloud.host";
  static final String CLOUD_PORT = "roster.cloud.port";
  static final String CLOUD_INSTANCE = "roster.cloud.instance-id";
  static final String CLOUD_METADATA = "roster.cloud.metadata";
  static final String CLOUD_READINESS = "roster.cloud.follow-readiness";
  static final String CLOUD_TTL = "roster.cloud.ttl";

  /** The keys that {@code reference.conf} does not have. */
  static final Set<String> STARTER_KEYS =
      Set.of(
          ENABLED,
          ADDRESSES,
          REBALANCING,
          PORT,
          READY_WITHIN,
          USE_DATA_SOURCE,
          CLOUD_ENABLED,
          CLOUD_HOST,
          CLOUD_PORT,
          CLOUD_INSTANCE,
          CLOUD_METADATA,
          CLOUD_READINESS,
          CLOUD_TTL);

  static final ConfigurationPropertyName OF_MODULES =
      ConfigurationPropertyName.of("roster.settings");

  private static final Logger LOG = Loggers.of(RosterSettings.class);
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("roster");

  <T> Optional<T> get(String key, Bindable<T> type) {
    var lenient = new PropertySourcesPlaceholdersResolver(environment);
    var binder =
        new Binder(
            ConfigurationPropertySources.get(environment),
            value -> resolved(key, lenient.resolvePlaceholders(value)));
    try {
      return Optional.ofNullable(binder.bind(key, type).orElse(null));
    } catch (BindException e) {
      throw e.getCause() instanceof RosterStartupException refusal ? refusal : e;
    }
  }

  /** Spring's binder keeps a placeholder that it cannot resolve. */
  private static @Nullable Object resolved(String key, @Nullable Object value) {
    try {
      return value instanceof String text ? Placeholders.refuseIn(text) : value;
    } catch (IllegalArgumentException e) {
      throw new RosterStartupException("option " + key + ": " + e.getMessage());
    }
  }

  Optional<String> text(String key) {
    return get(key, Bindable.of(String.class)).filter(text -> !text.isEmpty());
  }

  List<String> list(String key) {
    return get(key, Bindable.listOf(String.class)).orElse(List.of());
  }

  Optional<Map<String, String>> texts(String key) {
    return get(key, Bindable.mapOf(String.class, String.class));
  }

  /** As in Spring Boot, any key under the prefix turns it on. Empty if there is none. */
  Optional<Boolean> hasTls(String prefix) {
    return get(prefix + ".enabled", Bindable.of(Boolean.class))
        .or(() -> texts(prefix).map(keys -> true));
  }

  /** The value of a key, parsed as {@code roster node} does it. */
  <T> Optional<T> parse(String key, Function<String, T> parser) {
    try {
      return text(key).map(parser);
    } catch (IllegalArgumentException e) {
      throw new RosterStartupException("option " + key + ": " + e.getMessage());
    }
  }

  Duration readyWithin() {
    return duration(READY_WITHIN).orElse(Duration.ofSeconds(60));
  }

  Duration timeToLive() {
    Duration ttl = duration(CLOUD_TTL).orElse(Duration.ofSeconds(15));
    if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofHours(1)) > 0) {
      throw new RosterStartupException(
          "option %s: expected 1 s to 1 h, got: %s ms".formatted(CLOUD_TTL, ttl.toMillis()));
    }
    return ttl;
  }

  /** In lower case, because M means minutes in Spring. */
  private Optional<Duration> duration(String key) {
    return parse(key, text -> Quantities.duration(key, text.toLowerCase(Locale.ROOT)));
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
          if (known.stream().map(ConfigurationPropertyName::of).anyMatch(key::equals)
              || OF_MODULES.isAncestorOf(name)
              || ConfigurationPropertyName.of(CLOUD_METADATA).isAncestorOf(name)) {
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
          String variable = OptionNames.variable(name);
          if (!variable.startsWith(OptionNames.variable(CLOUD_METADATA) + "_")
              && !names.contains(variable.replaceFirst("_\\d+_?$", ""))) {
            unbound.put(name, value.toString());
          }
        });
    return unbound;
  }

  private boolean hasValue(String key, String value) {
    return text(key).equals(Optional.of(value));
  }
}
