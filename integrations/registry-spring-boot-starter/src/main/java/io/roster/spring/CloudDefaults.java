package io.roster.spring;

import java.util.HashMap;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Other defaults for Spring's properties, while Roster is the registry of Spring Cloud. */
final class CloudDefaults {
  private CloudDefaults() {}

  static void addTo(ConfigurableEnvironment environment) {
    Map<String, Object> defaults = new HashMap<>();
    // Discovery answers from local memory, and the cache would keep a stopped instance for 35 s.
    defaults.put("spring.cloud.loadbalancer.cache.enabled", false);
    // Services reach each other while all nodes are down, so that must not make them unhealthy.
    if (!isInHealthGroup(environment)) {
      defaults.put("management.health.roster.enabled", false);
    }
    environment.getPropertySources().addLast(new MapPropertySource("rosterCloud", defaults));
  }

  /** A group that includes a missing indicator would fail the start. */
  private static boolean isInHealthGroup(ConfigurableEnvironment environment) {
    return new RosterSettings(environment)
        .texts("management.endpoint.health.group").orElse(Map.of()).values().stream()
            .anyMatch(it -> it.matches("(.*,)?\\s*roster\\s*(,.*)?"));
  }
}
