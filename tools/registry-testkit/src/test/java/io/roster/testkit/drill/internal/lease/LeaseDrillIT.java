package io.roster.testkit.drill.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Requires(Requirement.NETNS)
@Timeout(600)
@Tag("slow")
class LeaseDrillIT {
  @TempDir Path logs;

  @Test
  void healthy_holders_keep_their_leases_through_the_crash_of_a_voter() throws Exception {
    var drill =
        new LeaseDrill(LeaseDrill.Fault.KILL, Split.parse("2,1", 3), 3, Duration.ofSeconds(6));

    assertThat(drill.run(logs, size -> new NetnsHosts(size, logs, false), System.err::println))
        .isEqualTo(new LeaseVerdict(12, 0, 0, 0));
  }
}
