package io.roster.node.internal.arbiter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class MemberDemandTest {

  /** The peer runs a member in each row. */
  @ParameterizedTest
  @CsvSource({
    // stage, database, own workers, and the peer's state and role
    "DEFAULT_MODE, false, false, ALIVE,   other,         true",
    "DEFAULT_MODE, true,  false, ALIVE,   other,         true",
    "EMPTY,        false, false, ALIVE,   other,         false",
    "ON_LOG,       false, false, ALIVE,   other,         false",
    "ON_LOG,       true,  false, ALIVE,   other,         false",
    "ON_LOG,       false, true,  ALIVE,   other,         true",
    "EMPTY,        false, false, ALIVE,   roster:memory, true",
    "ON_LOG,       false, false, SUSPECT, roster:memory, true",
    "ON_LOG,       false, false, LEFT,    roster:memory, false",
    "ON_LOG,       true,  false, ALIVE,   roster:memory, false",
  })
  void a_node_runs_hazelcast_for_its_names_and_for_workers_in_memory(ArgumentsAccessor row) {
    var address = InetSocketAddress.createUnresolved("localhost", 1);
    var metadata =
        NodeMetadata.PLAIN
            .withArbiter(address)
            .withArbiterReady(true)
            .withRoles(ImmutableSortedSet.of(row.getString(4)));
    var id = new NodeId(new NodeName("b"), 1);
    var peer = new Member(id, address, row.get(3, MemberState.class), 1, metadata);

    var demand =
        MemberDemand.exists(
            row.get(0, HandoverStage.class), row.getBoolean(1), row.getBoolean(2), List.of(peer));

    assertThat(demand).isEqualTo(row.getBoolean(5));
  }
}
