package io.roster.node.quorum.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndingOwnersTest {
  private static final Pid OWNER = new Pid(new NodeId(new NodeName("a"), 1), 1);

  private final List<String> steps = new ArrayList<>();
  private Runnable beforeSignal = () -> {};
  private final EndingOwners owners =
      new EndingOwners(
          _ -> {
            beforeSignal.run();
            steps.add("signal");
          },
          _ -> steps.add("overdue"),
          _ -> steps.add("kill"));

  @Test
  void an_owner_gets_one_signal_and_is_overdue_when_the_grace_period_ends() {
    owners.beginGrace();
    owners.end(OWNER);
    owners.end(OWNER);
    owners.endGrace();

    assertThat(steps).containsExactly("signal", "overdue", "kill");
  }

  @Test
  void an_owner_whose_signal_is_still_unsent_is_killed_without_being_blamed() {
    beforeSignal = owners::endGrace;

    owners.beginGrace();
    owners.end(OWNER);

    assertThat(steps).containsExactly("kill", "signal");
  }
}
