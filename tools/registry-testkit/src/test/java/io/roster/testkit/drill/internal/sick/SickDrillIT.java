package io.roster.testkit.drill.internal.sick;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only the drill itself judges the times, which depend on the machine. */
@Requires(Requirement.NETNS)
@Timeout(600)
@Tag("slow")
@Tag("alone")
class SickDrillIT {
  @ParameterizedTest
  @CsvSource({"LOSS,3", "FLAP,0"})
  void requests_succeed_and_leases_last_beside_a_sick_node_and_it_returns(
      SickFault fault, int voters, @TempDir Path logs) throws InterruptedException {
    var plan = new SickDrill.Plan(fault, 3, voters, Duration.ZERO);
    try (var hosts = new NetnsHosts(plan.hosts(), logs, false)) {
      SickVerdict verdict = new SickDrill(plan, hosts, System.err::println).run();
      System.err.println(verdict.summary());

      assertThat(verdict.rounds())
          .hasSize(2)
          .allMatch(round -> round.leasesLost() == 0 && round.requests().count() >= 1000)
          .allMatch(
              round -> round.requests().failed() * 100 <= round.requests().count(),
              "at most 1 in 100 requests fails");
    }
  }
}
