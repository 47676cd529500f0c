package io.roster.testkit.gossip.report;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** A set of simulations that answers one question. {@link SweepPlan} lists them. */
public enum Sweep {
  NODES,
  PRESETS,
  ABLATION,
  LOSS,
  SPLITS,
  RESTART,
  CUTS;

  /** Parses the name of a sweep, or {@code all}. */
  public static Set<Sweep> named(String name) {
    if (name.equals("all")) {
      return EnumSet.allOf(Sweep.class);
    }
    for (Sweep sweep : values()) {
      if (sweep.title().equals(name)) {
        return EnumSet.of(sweep);
      }
    }
    var titles = Arrays.stream(values()).map(Sweep::title).collect(Collectors.joining(", "));
    throw new IllegalArgumentException(
        "expected a sweep of %s or all, got: %s".formatted(titles, name));
  }

  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }
}
