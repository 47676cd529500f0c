package io.roster.node.fleet.internal.host.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StandingWatchTest {

  @Test
  void the_log_names_the_working_side_only_if_it_has_nodes() {
    var b = new NodeId(new NodeName("b"), 1);

    assertThat(StandingWatch.describe(false, Set.of())).isEqualTo("runs no workers");
    assertThat(StandingWatch.describe(false, Set.of(b)))
        .isEqualTo("runs no workers; the working side is [%s]", b);
  }
}
