package io.roster.testkit.drill.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseTallyTest {
  @Test
  void leaders_overlap_only_on_one_lock_and_each_loss_or_absence_counts_once() {
    var tally = new LeaseTally();
    tally.onLocked("x", 0).lastsUntil(10);
    tally.onLocked("y", 5).lastsUntil(30);
    tally.onLocked("x", 10).lastsUntil(20);
    assertThat(tally.verdict(4).isPass()).isTrue();

    tally.onLocked("x", 19).lastsUntil(30);
    for (int i = 0; i < 2; i++) {
      tally.onLost("a", "ended");
      tally.onAbsent("a watch", "a");
    }

    assertThat(LeaseVerdict.parse(tally.verdict(4).toJson()))
        .isEqualTo(new LeaseVerdict(4, 1, 1, 1));
  }
}
