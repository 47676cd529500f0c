package io.roster.core.internal.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BalancingRuleTest {

  private static final int MANY = BalancingRule.LONG_TURNS;
  private static final int FEW = BalancingRule.LONG_TURNS - 1;

  private final BalancingRule<String> balancing = new BalancingRule<>();
  private int turns;

  /** Checks a carrier that has run {@code more} turns since the last check. */
  private int check(int idle, int more, int waiting) {
    turns += more;
    balancing.beginCheck(idle);
    return balancing.toMove("carrier", turns, waiting);
  }

  @Test
  void tasks_move_only_after_waiting_for_two_checks() {
    assertThat(check(1, FEW, 7)).isZero();
    assertThat(check(1, FEW, 0)).isZero();
    assertThat(check(1, FEW, 7)).isZero();
    assertThat(check(1, FEW, 7)).isPositive();
  }

  @Test
  void a_stalled_carrier_loses_all_tasks_even_if_none_is_idle() {
    check(0, MANY, 7);

    assertThat(check(0, 0, 7)).isEqualTo(7);
  }

  @Test
  void an_overflowing_turn_count_is_not_a_stall() {
    turns = Integer.MAX_VALUE - 1;
    check(0, 0, 7);

    assertThat(check(0, MANY, 7)).isZero();
  }

  @Test
  void a_carrier_with_long_turns_shares_evenly_with_the_idle_ones() {
    check(3, FEW, 8);

    assertThat(check(3, FEW, 8)).isEqualTo(6);
    assertThat(check(1, FEW, 8)).isEqualTo(4);
    assertThat(check(1, FEW, 1)).isEqualTo(1);
    assertThat(check(0, FEW, 8)).isZero();
  }

  @Test
  void a_single_task_behind_short_turns_stays() {
    check(1, MANY, 1);

    for (int i = 0; i < 200; i++) {
      assertThat(check(1, MANY, 1)).isZero();
    }
  }

  @Test
  void successful_trial_moves_are_repeated() {
    check(1, MANY, 8);

    for (int i = 0; i < 10; i++) {
      assertThat(check(1, MANY, 8)).isEqualTo(4);
      assertThat(check(0, MANY, 8)).isZero();
    }
  }

  @Test
  void failed_trial_moves_back_off() {
    check(1, MANY, 8);
    int moves = 0;
    int lastMove = 0;
    int longest = 0;
    for (int i = 1; i <= 1_000; i++) {
      if (check(1, MANY, 8) > 0) {
        moves++;
        longest = Math.max(longest, i - lastMove);
        lastMove = i;
      }
    }

    assertThat(moves).isBetween(1_000 / BalancingRule.TRIAL_INTERVAL_MAX, 30);
    assertThat(longest)
        .isBetween(BalancingRule.TRIAL_INTERVAL_MAX, BalancingRule.TRIAL_INTERVAL_MAX + 1);
  }

  @Test
  void a_removed_carrier_is_forgotten() {
    check(1, FEW, 8);
    balancing.beginCheck(1);
    balancing.beginCheck(1);

    assertThat(check(1, FEW, 8)).isZero();
  }
}
