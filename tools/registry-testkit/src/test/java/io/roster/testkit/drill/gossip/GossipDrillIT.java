package io.roster.testkit.drill.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Only reports missed time limits, because they depend on the load of the machine. */
@Requires(Requirement.NETNS)
@Timeout(180)
@Tag("slow")
class GossipDrillIT {

  @TempDir Path logs;

  @Test
  @Tag("smoke")
  void each_observer_detects_a_kill_exactly_once() throws Exception {
    check(GossipFault.KILL, Duration.ofSeconds(6)); // the drill waits until all have detected it
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"KILL", "BUSY"})
  void each_affected_observer_detects_the_fault_exactly_once(GossipFault fault) throws Exception {
    // A fault that has ended cannot be detected late, so it lasts as long as the wait for a kill.
    check(fault, Duration.ofSeconds(fault.causesDeath() ? 30 : 6));
  }

  @Test
  @Tag("alone")
  void busy_processors_are_not_detected_as_a_fault() throws Exception {
    check(GossipFault.BUSY, Duration.ofSeconds(6));
  }

  private void check(GossipFault fault, Duration hold) throws Exception {
    var options = new GossipDrillOptions(5, fault, hold, 1, Duration.ofSeconds(5));

    var verdict = GossipDrill.run(options, false, logs, System.err::println);

    assertThat(verdict.complaints())
        .allMatch(complaint -> complaint.contains("expected within"), "only missed time limits");
    verdict.complaints().forEach(late -> System.out.println("late: " + fault + ", " + late));
    var observers =
        switch (fault) {
          case KILL, STOP, ONEWAY -> 4;
          case CUT -> 5;
          case PARTIAL, BUSY -> 0;
        };
    assertThat(verdict.rounds().getFirst().seen())
        .hasSize(observers)
        .allMatch(seen -> seen.downMs().isPresent() && seen.backMs().isPresent());
  }
}
