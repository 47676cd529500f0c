package io.roster.net.internal.tracing;

import io.roster.core.process.Tracing;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Finds the application's tracing library. */
public final class Tracings {

  /** A module provides this to have a container asked for the OpenTelemetry instance. */
  public record Container(Function<Class<?>, Optional<?>> find) {}

  private Tracings() {}

  /**
   * Uses OpenTelemetry if its API is on the class path: the instance that a module has provided, or
   * else the global one.
   */
  public static Tracing detect(Map<Class<?>, Object> provided) {
    try {
      Class<?> api = Class.forName("io.opentelemetry.api.OpenTelemetry");
      return new OpenTelemetryTracing(
          !provided.containsKey(api) && provided.get(Container.class) instanceof Container container
              ? container.find.apply(api)
              : Optional.ofNullable(provided.get(api)));
    } catch (ClassNotFoundException e) {
      return Tracing.NONE;
    }
  }
}
