package io.roster.node.raftregistry.internal;

import static io.roster.node.raftregistry.internal.EngineRig.OTHER;
import static io.roster.node.raftregistry.internal.EngineRig.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.leases.internal.message.EndReasons;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.protocol.ClientLeaseEffect;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import io.roster.node.leases.internal.protocol.LeaseResources;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.turns.LineTable;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drain;
import io.roster.node.raftregistry.internal.format.RegistryCommand.MoveLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RenewLeases;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The log commits nothing, while the node has more leases to move and names to add than it may
 * send.
 */
class RaftOverloadTest {
  private static final int LEASES = 2 * TenureQueue.SENT_MAX;
  private static final long TTL_NANOS = Duration.ofSeconds(15).toNanos();

  @AutoClose private final ProcessSystem system = ProcessSystem.builder(SELF).build();
  private final EngineRig rig = new EngineRig(system);
  private final Map<Long, RegistryReply> replies = new HashMap<>();
  private final RaftLeases leases =
      new RaftLeases(
          rig.parts,
          new LeaseEngine.Ports(new Resources(), new LeaseSummary.Observer() {}, this::perform),
          rig.names.contests,
          new NameBudget(SELF, rig, 1L << 32));

  private static final class Resources implements LeaseResources {
    private long serial;

    @Override
    public Optional<Pid> startProcess() {
      return Optional.of(new Pid(SELF, ++serial));
    }

    @Override
    public LineTable lines() {
      return new LineTable(_ -> Optional.empty());
    }
  }

  private void perform(ClientLeaseEffect effect) {
    if (effect instanceof ClientLeaseEffect.Reply(long ticket, RegistryReply reply)) {
      replies.put(ticket, reply);
    }
  }

  @BeforeEach
  void overload() {
    for (int i = 1; i <= LEASES; i++) {
      rig.apply(
          OTHER,
          new OpenLease(
              LeaseKey.of("lease" + i), TTL_NANOS, LeaseOrigin.UNKNOWN, new Pid(OTHER, i)));
    }
    rig.apply(OTHER, new Drain());
    leases.homes.review();
    for (int i = 1; i <= LEASES; i++) {
      leases.handle(
          new ClientLeaseInput.Request(
              i, new Acquire("lease" + i, "name" + i, false, Map.of(), 0, 0)));
    }
    assertThat(rig.proposed)
        .hasSize(TenureQueue.SENT_MAX)
        .filteredOn(it -> it.command() instanceof MoveLease)
        .hasSize(LeaseHomes.MOVES_MAX);
  }

  @Test
  void many_renewals_pass_as_one_command_and_each_gets_its_own_result() {
    rig.proposed.clear();
    leases.handle(new ClientLeaseInput.RenewMany(0, List.of("lease1", "unknown", "lease2")));
    assertThat(rig.proposed).hasSize(1);
    rig.commit();

    var results =
        List.of(LeaseReplies.DONE, LeaseReplies.ended(EndReasons.ORPHANED), LeaseReplies.DONE);
    assertThat(replies).isEqualTo(Map.of(0L, new RegistryReply.Renewed(results)));
  }

  @Test
  void many_renewals_wait_longer_for_the_log_than_a_single_one() {
    rig.proposed.clear();

    leases.handle(new ClientLeaseInput.Request(0, new Renew("lease1")));
    rig.pass(Duration.ZERO);
    leases.handle(new ClientLeaseInput.RenewMany(-1, Collections.nCopies(32, "lease1")));

    assertThat(rig.proposed).extracting(it -> it.timeout().toSeconds()).containsExactly(3L, 10L);
  }

  @Test
  void waiting_renewals_of_a_lease_become_one_and_share_nothing_with_an_earlier_command() {
    fillLogWithRenewals();
    leases.handle(new ClientLeaseInput.RenewMany(-1, List.of("lease1", "unknown")));
    leases.handle(new ClientLeaseInput.RenewMany(-2, List.of("unknown", "lease2", "lease1")));
    assertThat(rig.proposed).hasSize(1);

    rig.timeOut();
    assertThat(rig.proposed)
        .flatExtracting(it -> ((RenewLeases) it.command()).keys())
        .containsExactly(LeaseKey.of("lease1"), LeaseKey.of("unknown"), LeaseKey.of("lease2"));
    rig.commit();

    RegistryReply done = LeaseReplies.DONE;
    RegistryReply ended = LeaseReplies.ended(EndReasons.ORPHANED);
    assertThat(replies)
        .containsEntry(-1L, new RegistryReply.Renewed(List.of(done, ended)))
        .containsEntry(-2L, new RegistryReply.Renewed(List.of(ended, done, done)));
  }

  @Test
  void a_node_that_is_cut_off_refuses_renewals_instead_of_making_them_wait() {
    fillLogWithRenewals();
    rig.pass(TenureTiming.HOLD);

    leases.handle(new ClientLeaseInput.RenewMany(-1, List.of("lease1")));

    assertThat(replies)
        .containsEntry(-1L, new RegistryReply.Renewed(List.of(LeaseReplies.NO_QUORUM)));
  }

  private void fillLogWithRenewals() {
    rig.proposed.clear();
    leases.handle(
        new ClientLeaseInput.RenewMany(0, Collections.nCopies(BulkRenewals.SENT_MAX, "lease1")));
  }

  @Test
  void a_renewal_waits_for_neither_the_move_nor_the_registration_of_its_lease() {
    leases.handle(new ClientLeaseInput.Request(0, new Renew("lease" + LEASES)));
    rig.pass(Duration.ZERO);
    rig.proposed.removeIf(it -> !(it.command() instanceof RenewLeases));
    rig.commit();

    assertThat(replies).isEqualTo(Map.of(0L, new RegistryReply.Done()));
  }

  @Test
  void new_leases_and_names_wait_and_fail_at_their_deadline_with_the_cause() {
    leases.handle(new ClientLeaseInput.Open(0, "new", TTL_NANOS, LeaseOrigin.UNKNOWN));
    rig.pass(TenureQueue.TIMEOUT.minusNanos(1));
    assertThat(replies).isEmpty();

    rig.pass(TenureQueue.RETRY);
    assertThat(replies).containsKeys(0L, (long) LEASES);
    assertThat(replies.values())
        .allMatch(
            it ->
                it instanceof RegistryReply.Failed failed
                    && failed.detail().contains("the voters have no leader"));
  }
}
