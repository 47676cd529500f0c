package io.roster.bench;

import org.jspecify.annotations.Nullable;

/** The goal of a workload. Bounds use the workload's unit. */
public sealed interface Threshold {

  record None() implements Threshold {}

  /** Better than the peer by at least this factor. */
  record Ratio(double factor) implements Threshold {}

  record AtMost(double bound) implements Threshold {}

  record AtLeast(double bound) implements Threshold {}

  /** Null if there is no goal or a measurement is missing. */
  default @Nullable Boolean isMet(@Nullable Double ours, @Nullable Double ratio) {
    return switch (this) {
      case None() -> null;
      case Ratio(double factor) -> ratio == null ? null : ratio >= factor;
      case AtMost(double bound) -> ours == null ? null : ours <= bound;
      case AtLeast(double bound) -> ours == null ? null : ours >= bound;
    };
  }
}
