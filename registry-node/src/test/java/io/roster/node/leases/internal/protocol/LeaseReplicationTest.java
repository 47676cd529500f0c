package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.pace.Agenda;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.LeaseVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaseReplicationTest {
  private static final NodeId HOST = new NodeId(new NodeName("b"), 1);

  private final Agenda agenda = new Agenda(0);
  private final LeasePeers peers =
      new LeasePeers(new NodeId(new NodeName("a"), 1), Set.of(), agenda, ProtocolLimits.USUAL);
  private final LeaseRecords records = new LeaseRecords(peers, agenda, _ -> {});
  private final LeaseReplication replication =
      new LeaseReplication(peers, agenda, records, _ -> false);

  @Test
  void a_host_undoes_an_expiry_only_if_it_has_all_changes() {
    var hosted =
        new LeaseRecord(LeaseKey.of("id"), 60_000_000_000L, new LeaseTerm(0, new Pid(HOST, 1)));
    LeaseVersion change = hosted.nextVersion();
    records.apply(
        new LeaseMessage.End(
            hosted.key, "it has expired", false, List.of(change), Optional.empty()));

    replication.copied(HOST, hosted.header(true, 0), List.of());
    assertThat(records.ended(hosted.key)).isPresent();

    hosted.advance(change);
    replication.copied(HOST, hosted.header(true, 0), List.of());
    assertThat(records.live(hosted.key)).isPresent();
  }
}
