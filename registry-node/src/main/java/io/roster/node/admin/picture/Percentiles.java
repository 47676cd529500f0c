package io.roster.node.admin.picture;

import io.roster.node.common.internal.meters.Distribution;
import java.util.function.LongToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** A distribution as the page shows it. The components are JSON keys. */
record Percentiles(double p50, double p99, double max) {

  /** Null without values. */
  static @Nullable Percentiles inMillis(Distribution nanos) {
    return of(nanos, value -> Math.ceilDiv(value, 1_000) / 1e3);
  }

  /** Null without values. */
  static @Nullable Percentiles inBytes(Distribution bytes) {
    return of(bytes, value -> (double) value);
  }

  private static @Nullable Percentiles of(Distribution values, LongToDoubleFunction unit) {
    return values.counts().isEmpty()
        ? null
        : new Percentiles(
            unit.applyAsDouble(values.quantile(0.5)),
            unit.applyAsDouble(values.quantile(0.99)),
            unit.applyAsDouble(values.max()));
  }
}
