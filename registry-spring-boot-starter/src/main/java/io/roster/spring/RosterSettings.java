package io.roster.spring;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/** Reads {@code roster.*} from Spring's environment, with its relaxed names and placeholders. */
record RosterSettings(Environment environment) {

  static final String ADDRESSES = "roster.client.addresses";
  static final String PORT = "roster.port";
  static final String READY_WITHIN = "roster.ready-within";
  static final String USE_DATA_SOURCE = "roster.use-data-source";

  /** The keys that {@code reference.conf} does not have. */
  static final Set<String> STARTER_KEYS =
      Set.of("roster.enabled", ADDRESSES, PORT, READY_WITHIN, USE_DATA_SOURCE);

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

  Duration readyWithin() {
    return get(READY_WITHIN, Bindable.of(Duration.class)).orElse(Duration.ofSeconds(60));
  }

  /** Skips system properties and environment variables, which other programs may have set. */
  void refuseUnknownKeys(Collection<String> keys) {
    var known = new TreeSet<>(keys);
    known.addAll(STARTER_KEYS);
    for (var source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names
          && new UnboundElementsSourceFilter().apply(source)) {
        for (var name : names.filter(PREFIX::isAncestorOf)) {
          var key = name.isLastElementIndexed() ? name.getParent() : name;
          if (known.stream().map(ConfigurationPropertyName::of).noneMatch(key::equals)) {
            throw new RosterStartupException(
                "expected one of the properties %s, got: %s"
                    .formatted(String.join(", ", known), name));
          }
        }
      }
    }
  }
}
