package io.roster.node.admin.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.admin.Doctor;
import io.roster.node.admin.NodeView.Check;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeReadinessTest {

  @ParameterizedTest(name = "{0} ms: {1}")
  @CsvSource({
    "0, true, gossip and Hazelcast list the same members",
    "9900, true, gossip and Hazelcast have disagreed for 9900 ms",
    "10000, false, gossip and Hazelcast have disagreed for 10000 ms",
  })
  void views_may_differ_for_less_than_ten_seconds(long millis, boolean ok, String detail) {
    assertThat(NodeReadiness.healed(Duration.ofMillis(millis), List.of(), List.of()))
        .isEqualTo(new Check("healed", ok, detail));
  }

  @ParameterizedTest
  @CsvSource({"98, true, true", "3, true, true", "2, true, false", "98, false, false"})
  void one_missing_link_among_many_is_a_warning_after_the_start(
      int links, boolean hasWaited, boolean ok) {
    assertThat(NodeReadiness.linked(links, List.of("no link to x"), hasWaited))
        .isEqualTo(new Check("linked", ok, (ok ? Doctor.WARNING : "") + "no link to x"));
  }

  @Test
  void a_hazelcast_member_of_no_node_fails_at_once() {
    assertThat(NodeReadiness.healed(Duration.ZERO, List.of("joining#7"), List.of("192.0.2.9:5701")))
        .isEqualTo(
            new Check(
                "healed",
                false,
                "Hazelcast has members that gossip does not know: [192.0.2.9:5701]"));
  }

  @Test
  void a_node_that_gossip_does_not_know_may_be_joining_for_ten_seconds() {
    var unknown = List.of("x#7");

    assertThat(NodeReadiness.healed(Duration.ofMillis(9_900), unknown, List.of()).ok()).isTrue();
    assertThat(NodeReadiness.healed(Duration.ofSeconds(10), unknown, List.of()))
        .isEqualTo(
            new Check("healed", false, "Hazelcast has members that gossip does not know: [x#7]"));
  }
}
