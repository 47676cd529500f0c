package io.roster.node.admin.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.SystemStats;
import io.roster.node.common.internal.meters.NodeMeters;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {

  @Test
  void refused_messages_and_expired_calls_are_counted() {
    try (var metrics = new NodeMetrics(new NodeMeters("a"), "a")) {
      metrics.install(() -> new SystemStats(1, 2, 3, 4, 5, 6, 7));

      assertThat(metrics.registry().get("roster.messages.refused").functionCounter().count())
          .isEqualTo(6);
      assertThat(metrics.registry().get("roster.calls.expired").functionCounter().count())
          .isEqualTo(7);
    }
  }
}
