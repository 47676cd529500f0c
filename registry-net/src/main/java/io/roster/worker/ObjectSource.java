package io.roster.worker;

import java.util.Optional;

/**
 * Connects workers to a dependency injection container. If a module {@linkplain
 * ModuleContext#provide provides} a source, {@link WorkerContext#provided} asks it for every type
 * that no module provides. Must be thread-safe.
 */
@FunctionalInterface
public interface ObjectSource {

  /** Returns an instance of {@code type}, or nothing if the source has none. */
  Optional<?> find(Class<?> type);
}
