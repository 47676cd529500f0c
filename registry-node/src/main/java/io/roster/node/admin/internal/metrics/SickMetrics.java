package io.roster.node.admin.internal.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.Symptom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;

/** Exports the sick nodes as metrics. A series exists only while its symptom is seen. */
public final class SickMetrics {

  private SickMetrics() {}

  /** {@code thread} changes the series, because an application's registry may block. */
  public static void install(MeterRegistry registry, SickNodes nodes, Executor thread) {
    Gauge.builder("roster.members.aside", () -> nodes.aside().size())
        .description("Sick members that are set aside")
        .register(registry);
    var series =
        MultiGauge.builder("roster.member.sick")
            .description("1 for each symptom of a sick member")
            .register(registry);
    Runnable update = () -> series.register(rows(nodes.diagnosis()));
    nodes.onDiagnosis(() -> thread.execute(update));
    thread.execute(update);
  }

  private static List<MultiGauge.Row<?>> rows(Diagnosis diagnosis) {
    var rows = new ArrayList<MultiGauge.Row<?>>();
    for (var node : diagnosis.sick().entrySet()) {
      for (Symptom symptom : node.getValue()) {
        String label = symptom.name().toLowerCase(Locale.ROOT);
        rows.add(MultiGauge.Row.of(Tags.of("member", node.getKey().value(), "symptom", label), 1));
      }
    }
    return rows;
  }
}
