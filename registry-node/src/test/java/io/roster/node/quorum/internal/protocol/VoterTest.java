package io.roster.node.quorum.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VoterTest {
  @Test
  void it_inherits_no_lease_of_the_last_64_nodes_that_have_left() {
    var voter = new Voter(0);
    var left =
        IntStream.range(0, 65).mapToObj(it -> new NodeId(new NodeName("n" + it), 1)).toList();
    left.forEach(voter::forget);

    voter.inherit(Maps.toMap(left, _ -> 1_000L), 0);

    assertThat(voter.leaseNanos(0)).containsOnlyKeys(left.getFirst());
    assertThat(voter.leaseNanos(1_000)).isEmpty();
  }
}
