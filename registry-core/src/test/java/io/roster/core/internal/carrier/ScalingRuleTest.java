package io.roster.core.internal.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.internal.carrier.ScalingRule.Check;
import org.junit.jupiter.api.Test;

class ScalingRuleTest {

  private final ScalingRule start = ScalingRule.of(2);

  private static ScalingRule checks(ScalingRule rule, Check check, int times) {
    ScalingRule now = rule;
    for (int i = 0; i < times; i++) {
      now = now.after(check, now.current(), 0);
    }
    return now;
  }

  @Test
  void a_waiting_probe_doubles_the_carriers_up_to_the_maximum() {
    assertThat(checks(start, Check.WAITING, 1).current()).isEqualTo(4);
    assertThat(checks(start, Check.WAITING, 2).current()).isEqualTo(8);
    assertThat(checks(start, Check.WAITING, 9).current()).isEqualTo(16);
  }

  @Test
  void blocked_carriers_raise_the_maximum_up_to_a_limit() {
    assertThat(start.after(Check.WAITING, 16, 16).current()).isEqualTo(32);
    assertThat(start.after(Check.WAITING, 16, 1).current()).isEqualTo(18);
    assertThat(start.after(Check.WAITING, 4_000, 4_000).current())
        .isEqualTo(16 + ScalingRule.BLOCKED_MAX);
  }

  @Test
  void a_quiet_period_keeps_free_carriers_beside_the_blocked_ones() {
    ScalingRule almost = checks(start, Check.PROMPT, ScalingRule.QUIET_CHECKS - 1);

    assertThat(almost.after(Check.PROMPT, 64, 40).current()).isEqualTo(42);
  }

  @Test
  void a_late_check_changes_nothing() {
    assertThat(checks(start, Check.LATE, 3)).isEqualTo(start);
  }

  @Test
  void extra_carriers_are_removed_after_a_quiet_period() {
    ScalingRule raised = checks(start, Check.WAITING, 2);

    ScalingRule almost = checks(raised, Check.PROMPT, ScalingRule.QUIET_CHECKS - 1);

    assertThat(almost.current()).isEqualTo(8);
    assertThat(almost.after(Check.PROMPT, 8, 0).current()).isEqualTo(2);
    ScalingRule disturbed = almost.after(Check.WAITING, 8, 0);
    assertThat(checks(disturbed, Check.PROMPT, ScalingRule.QUIET_CHECKS - 1).current())
        .isEqualTo(16);
  }

  @Test
  void scaling_starts_from_an_externally_set_number() {
    assertThat(start.after(Check.WAITING, 8, 0).current()).isEqualTo(16);
    assertThat(start.after(Check.PROMPT, 8, 0).current()).isEqualTo(8);
  }
}
