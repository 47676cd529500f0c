package io.roster.testkit.drill.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.partition.PartitionOptions;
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
class QuorumDrillIT {

  @TempDir Path logs;

  @Test
  void the_majority_takes_over_only_after_the_owners_of_the_minority_have_ended() throws Exception {
    var partition = new PartitionOptions(Split.parse("2,1", 3), 30, Duration.ZERO, Duration.ZERO);
    try (var hosts = new NetnsHosts(3, logs, false)) {
      var verdict =
          new QuorumDrill(new QuorumDrillOptions(partition, 3), hosts, System.err::println).run();

      assertThat(verdict.complaints()).isEmpty();
      assertThat(verdict.toJson()).contains("\"overlaps\":0,");
      assertThat(verdict.minorityLost()).isGreaterThanOrEqualTo(10);
      assertThat(verdict.majorityGrants()).isPositive();
    }
  }
}
