package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.pace.Agenda;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseMessage.Query;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.LeaseVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaseReplicationTest {
  private static final NodeId HOST = new NodeId(new NodeName("b"), 1);
  private static final LeaseTerm RIVAL =
      new LeaseTerm(2, new Pid(new NodeId(new NodeName("c"), 1), 1));

  private final Agenda agenda = new Agenda(0);
  private final LeasePeers peers =
      new LeasePeers(new NodeId(new NodeName("a"), 1), agenda, ProtocolLimits.USUAL);
  private final LeaseRecords records = new LeaseRecords(peers, _ -> {});
  private final LeaseReplication replication =
      new LeaseReplication(peers, agenda, records, _ -> false);

  @Test
  void the_expiry_of_an_unknown_term_does_not_end_the_lease_of_a_live_host() {
    LeaseRecord record = recordOfLiveHost();
    End end = expiryOnRival(record);

    replication.ended(RIVAL.node(), end);
    assertThat(records.live(record.key)).isPresent();
    assertThat(sentTo(HOST)).contains(new Query(record.key));

    replication.ended(HOST, end);
    assertThat(records.live(record.key)).isEmpty();
  }

  @Test
  void that_expiry_is_fetched_again_if_the_host_turns_out_to_be_deposed() {
    LeaseRecord record = recordOfLiveHost();
    replication.ended(RIVAL.node(), expiryOnRival(record));

    replication.promised(HOST, record.key, RIVAL);
    assertThat(sentTo(RIVAL.node())).contains(new Query(record.key));

    replication.ended(RIVAL.node(), expiryOnRival(record));
    assertThat(records.live(record.key)).isEmpty();
  }

  @Test
  void that_expiry_counts_at_once_if_the_host_is_dead() {
    LeaseRecord record = recordOfLiveHost();
    peers.linkDown(HOST);

    replication.ended(RIVAL.node(), expiryOnRival(record));

    assertThat(records.live(record.key)).isEmpty();
  }

  private LeaseRecord recordOfLiveHost() {
    List.of(HOST, RIVAL.node()).forEach(node -> peers.linkUp(node, ClusterFeature.NEWEST));
    var record =
        new LeaseRecord(
            LeaseKey.of("id"),
            60_000_000_000L,
            new LeaseTerm(0, new Pid(HOST, 1)),
            LeaseOrigin.UNKNOWN);
    records.add(record);
    return record;
  }

  private static End expiryOnRival(LeaseRecord record) {
    var history = List.of(record.history.versions().getFirst(), new LeaseVersion(RIVAL, 0));
    return new End(record.key, "it has expired", false, history, Optional.empty());
  }

  private List<LeaseMessage> sentTo(NodeId node) {
    var sent = new ArrayList<LeaseMessage>();
    peers.channel(node).orElseThrow().flush(0, batch -> sent.addAll(batch.messages()));
    return sent;
  }

  @Test
  void a_host_undoes_an_expiry_only_if_it_has_all_changes() {
    var hosted =
        new LeaseRecord(
            LeaseKey.of("id"),
            60_000_000_000L,
            new LeaseTerm(0, new Pid(HOST, 1)),
            LeaseOrigin.UNKNOWN);
    LeaseVersion change = hosted.history.next();
    records.apply(
        new LeaseMessage.End(
            hosted.key, "it has expired", false, List.of(change), Optional.empty()));

    replication.copied(HOST, hosted.header(true), List.of());
    assertThat(records.ended(hosted.key)).isPresent();

    hosted.history.advance(change);
    replication.copied(HOST, hosted.header(true), List.of());
    assertThat(records.live(hosted.key)).isPresent();
  }
}
