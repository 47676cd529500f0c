package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.roster.bench.load.Tally;
import org.junit.jupiter.api.Test;

class TallyTest {

  private final Tally tally = new Tally("id-", 1, false);

  @Test
  void a_lost_or_repeated_increment_fails() {
    tally.replied(0, 1);

    assertThatIllegalStateException().isThrownBy(() -> tally.replied(0, 1));
    assertThatIllegalStateException().isThrownBy(() -> tally.replied(0, 3));
  }

  @Test
  void a_call_with_an_unknown_result_may_count_only_until_the_next_reply() {
    tally.mayHaveRun(0);
    tally.replied(0, 1);
    assertThatIllegalStateException().isThrownBy(() -> tally.replied(0, 3));

    tally.mayHaveRun(0);
    tally.replied(0, 3);
  }
}
