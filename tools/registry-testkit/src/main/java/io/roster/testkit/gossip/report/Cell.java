package io.roster.testkit.gossip.report;

import io.roster.testkit.gossip.TrialOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * One scenario and the number of seeds to run it with.
 *
 * @param sweep empty for a scenario from the command line
 * @param variant what distinguishes it within the sweep, such as a preset or a loss rate
 */
public record Cell(Optional<Sweep> sweep, String variant, TrialOptions options, int seeds) {

  /** The approximate simulated time before and after the scenario itself. */
  private static final Duration OVERHEAD = Duration.ofSeconds(10);

  /** The estimated work of one run: nodes times simulated seconds. */
  double nodeSeconds() {
    double held =
        switch (options.scenario()) {
          case QUIET, SLOW, STARVED, ONE_WAY, PARTIAL, CUT -> options.hold().toMillis() / 1e3;
          case CRASH, KILL, LEAVE, RESTART -> 0;
        };
    return options.nodes() * (held + OVERHEAD.toSeconds());
  }

  boolean isOf(Sweep question) {
    return sweep.equals(Optional.of(question));
  }

  String title() {
    return "%s: %s, %,d nodes".formatted(variant, options.scenario().title(), options.nodes());
  }
}
