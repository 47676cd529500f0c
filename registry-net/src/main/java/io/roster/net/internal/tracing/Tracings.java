package io.roster.net.internal.tracing;

import io.roster.core.process.Tracing;

/** Finds the application's tracing library. */
public final class Tracings {

  private Tracings() {}

  /** Uses the global OpenTelemetry instance if its API is on the class path. */
  public static Tracing detect() {
    try {
      var _ = Class.forName("io.opentelemetry.api.GlobalOpenTelemetry");
      return new OpenTelemetryTracing();
    } catch (ClassNotFoundException _) {
      return Tracing.NONE;
    }
  }
}
