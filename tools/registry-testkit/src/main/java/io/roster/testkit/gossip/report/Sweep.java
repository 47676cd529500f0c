package io.roster.testkit.gossip.report;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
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
    return Arrays.stream(values())
        .filter(sweep -> sweep.title().equals(name))
        .findFirst()
        .map(EnumSet::of)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected a sweep of %s or all, got: %s".formatted(names(), name)));
  }

  public static List<Cell> cells(Set<Sweep> sweeps) {
    return SweepPlan.of(sweeps);
  }

  public static String names() {
    return Arrays.stream(values()).map(Sweep::title).collect(Collectors.joining(", "));
  }

  public String title() {
    return name().toLowerCase(Locale.ROOT);
  }
}
