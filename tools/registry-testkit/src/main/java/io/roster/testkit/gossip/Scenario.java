package io.roster.testkit.gossip;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The fault of a trial. */
public enum Scenario {
  /** No fault; measures the idle load. */
  QUIET,
  /** One host fails. */
  CRASH,
  /** One process exits, and its host refuses connections. */
  KILL,
  /** One node leaves gracefully. */
  LEAVE,
  /** The network splits in two and heals later. */
  CUT,
  /** One node's traffic to half of the others is dropped. */
  ONE_WAY,
  /** Traffic between two nodes is dropped. */
  PARTIAL,
  /** Some nodes are blocked repeatedly; see {@link Anomaly}. */
  SLOW,
  /**
   * All nodes wait for the CPU repeatedly: usually briefly, at most for {@link Anomaly#blocked}.
   */
  STARVED,
  /** All nodes restart at once. */
  RESTART;

  public static Scenario named(String name) {
    for (Scenario scenario : values()) {
      if (scenario.title().equals(name)) {
        return scenario;
      }
    }
    var titles = Arrays.stream(values()).map(Scenario::title).collect(Collectors.joining(", "));
    throw new IllegalArgumentException("expected a scenario of " + titles + ", got: " + name);
  }

  /** The name on the command line. */
  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
