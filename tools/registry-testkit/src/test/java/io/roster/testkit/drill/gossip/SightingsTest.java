package io.roster.testkit.drill.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.agent.AgentLine;
import org.junit.jupiter.api.Test;

class SightingsTest {
  private final Sightings sightings = new Sightings();

  @Test
  void only_the_latest_report_about_another_node_counts() {
    sightings.add(1, AgentLine.of("UP", "n1", 1));
    sightings.add(1, AgentLine.of("UP", "n2", 2));
    assertThat(sightings.allAlive(2)).isFalse();

    sightings.add(2, AgentLine.of("UP", "n1", 3));
    sightings.add(2, AgentLine.of("STALLED", "n2", 4));
    assertThat(sightings.allAlive(2)).isTrue();

    sightings.add(1, AgentLine.of("DOWN", "n2", 5));
    assertThat(sightings.allAlive(2)).isFalse();
    assertThat(sightings.downCount(2)).isOne();
  }
}
