package io.roster.core.registry;

import io.roster.core.process.ProcessSystem;
import java.util.concurrent.ConcurrentHashMap;

/** The named registries of one system. Thread-safe. */
final class NamedRegistries {

  private final ConcurrentHashMap<String, Object> registries = new ConcurrentHashMap<>();

  private NamedRegistries() {}

  private static NamedRegistries of(ProcessSystem system) {
    return system.extension(NamedRegistries.class, NamedRegistries::new);
  }

  static <R> R add(ProcessSystem system, String name, R registry) {
    if (of(system).registries.putIfAbsent(name, registry) != null) {
      throw new IllegalStateException("expected an unused registry name, got: \"" + name + "\"");
    }
    return registry;
  }

  static <R> R find(ProcessSystem system, String name, Class<R> type) {
    Object found = of(system).registries.get(name);
    if (!type.isInstance(found)) {
      throw new IllegalArgumentException(
          "expected the name of a %s, got: \"%s\", %s"
              .formatted(
                  type.getSimpleName(),
                  name,
                  found == null ? "an unknown registry" : "a " + found.getClass().getSimpleName()));
    }
    return type.cast(found);
  }
}
