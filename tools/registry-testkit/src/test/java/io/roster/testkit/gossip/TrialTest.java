package io.roster.testkit.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.testkit.sim.LinkQuality;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how deaths are classified. Uses plain SWIM because it declares many. */
class TrialTest {

  @Test
  void the_death_of_a_starved_node_is_a_false_positive() {
    var seen = run(Scenario.STARVED);

    assertThat(seen.falsePositives()).isPositive();
    assertThat(seen.falseAtHealthy()).as("nobody is healthy").isZero();
    assertThat(seen.slowDeaths()).isZero();
  }

  @Test
  void the_death_of_a_blocked_node_is_a_slow_death() {
    assertThat(run(Scenario.SLOW).slowDeaths()).isPositive();
  }

  private static TrialResult run(Scenario scenario) {
    var gossip = Lifeguard.SWIM.of(GossipOptions.lan());
    var options =
        new TrialOptions(10, scenario, gossip, LinkQuality.lan(), Duration.ofSeconds(30), 2, true);
    return new Trial(options, 1).run();
  }
}
