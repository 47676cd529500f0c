package io.roster.node.admin.internal.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.roster.node.log.internal.LogHealth;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Exports one voter's part in the log, as this node sees it. An unknown value is NaN. */
public record VoterMetrics(
    MeterRegistry registry, String voter, Supplier<Optional<LogHealth>> log) {

  public static void install(
      MeterRegistry registry, List<String> voters, Supplier<Optional<LogHealth>> log) {
    for (String voter : voters) {
      var meters = new VoterMetrics(registry, voter, log);
      meters.gauge(
          "roster.quorum.leader",
          "1 if the voter leads the log",
          it -> Optional.of(it.leader().equals(voter) ? 1 : 0));
      meters.gauge(
          "roster.quorum.voter.lag",
          "Committed entries that the voter lacks",
          it -> it.voter(voter).map(LogHealth.Row::lag));
      meters.gauge(
          "roster.quorum.voter.trouble",
          "1 if the voter reports a fault of its disk or its log",
          it -> it.voter(voter).map(row -> row.trouble().isEmpty() ? 0 : 1));
    }
  }

  private void gauge(String name, String description, Function<LogHealth, Optional<Number>> value) {
    Gauge.builder(name, () -> log.get().flatMap(value).orElse(Double.NaN))
        .description(description)
        .tag("voter", voter)
        .register(registry);
  }
}
