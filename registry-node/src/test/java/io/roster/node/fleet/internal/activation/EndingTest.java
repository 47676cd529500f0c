package io.roster.node.fleet.internal.activation;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.signal.ExitReason;
import org.junit.jupiter.api.Test;

class EndingTest {

  @Test
  void only_the_planned_exit_keeps_its_cause_and_not_another_with_the_same_text() {
    Ending planned = Ending.PASSIVATED;
    var sameText = new ExitReason.Shutdown("passivated");

    assertThat(sameText).isEqualTo(planned.reason());
    assertThat(planned.afterExit(planned.reason()).cause()).isEqualTo(Ending.Cause.PASSIVATED);
    assertThat(planned.afterExit(sameText).cause()).isEqualTo(Ending.Cause.OTHER);
  }
}
