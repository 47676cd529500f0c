package io.roster.node.internal.arbiter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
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
    // stage, database, own workers, and the peer's state, version and role
    "DEFAULT_MODE, false, false, ALIVE,   9, other,         NEEDED",
    "DEFAULT_MODE, true,  false, ALIVE,   9, other,         NEEDED",
    "EMPTY,        false, false, ALIVE,   9, other,         NONE",
    "ON_LOG,       false, false, ALIVE,   9, other,         NONE",
    "ON_LOG,       true,  false, ALIVE,   9, other,         NONE",
    "ON_LOG,       false, true,  ALIVE,   9, other,         NEEDED",
    "EMPTY,        false, false, ALIVE,   9, roster:memory, NEEDED",
    "ON_LOG,       false, false, SUSPECT, 9, roster:memory, NEEDED",
    "ON_LOG,       false, false, LEFT,    9, roster:memory, NONE",
    "ON_LOG,       true,  false, ALIVE,   9, roster:memory, NONE",
    "ON_LOG,       false, false, ALIVE,   8, other,         NEEDED",
    "ON_LOG,       true,  false, ALIVE,   8, other,         FOR_OLD_NODES",
    "ON_LOG,       false, false, LEFT,    8, other,         NONE",
  })
  void a_node_runs_hazelcast_for_its_names_for_workers_in_memory_and_for_old_nodes(
      ArgumentsAccessor row) {
    var address = InetSocketAddress.createUnresolved("localhost", 1);
    var metadata =
        NodeMetadata.PLAIN
            .withArbiter(address)
            .withArbiterReady(true)
            .withProtocols(new ProtocolVersions(2, row.getInteger(4)))
            .withRoles(ImmutableSortedSet.of(row.getString(5)));
    var id = new NodeId(new NodeName("b"), 1);
    var peer = new Member(id, address, row.get(3, MemberState.class), 1, metadata);

    var demand =
        MemberDemand.of(
            row.get(0, HandoverStage.class), row.getBoolean(1), row.getBoolean(2), List.of(peer));

    assertThat(demand).isEqualTo(row.get(6, MemberDemand.class));
  }
}
