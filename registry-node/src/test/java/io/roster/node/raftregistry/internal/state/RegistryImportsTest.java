package io.roster.node.raftregistry.internal.state;

import static io.roster.node.raftregistry.internal.state.StateRig.A;
import static io.roster.node.raftregistry.internal.state.StateRig.B;
import static io.roster.node.raftregistry.internal.state.StateRig.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.ImportLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.ImportNames;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegistryImportsTest {
  private static final LeaseKey KEY = new LeaseKey(1, 1);
  private static final long TOKEN = 5_000;

  private final StateRig rig = new StateRig(Optional.empty());
  private final Pid pid = rig.pid(A);

  @Test
  void repeated_pieces_complete_a_lease_and_later_tokens_are_higher() {
    importOneOfTwo("x");
    rig.restartTwin();
    importOneOfTwo("x");
    importOneOfTwo("y");

    assertThat(rig.renew(KEY)).isTrue();
    assertThat(rig.run(new BeginTenure(0))).isEqualTo(new Granted(TOKEN + 1));
  }

  @Test
  void a_lease_that_lacks_a_piece_ends_at_its_renewal_and_stays_ended() {
    importOneOfTwo("x");
    assertThat(rig.renew(KEY)).isFalse();

    importOneOfTwo("y");
    assertThat(rig.view.leases()).isEmpty();
  }

  @Test
  void a_lease_whose_name_is_taken_ends_at_its_renewal() {
    Pid owner = importClaim(B, Optional.empty());
    importOneOfTwo("y");
    importOneOfTwo("x");

    assertThat(rig.renew(KEY)).isFalse();
    assertThat(rig.table.owner("x")).isEqualTo(owner);
  }

  @Test
  void a_claim_displaces_only_the_one_that_it_has_replaced() {
    Pid first = importClaim(A, Optional.empty());
    var _ = importClaim(B, Optional.empty());
    assertThat(rig.table.owner("x")).isEqualTo(first);

    rig.restartTwin();
    Pid successor = importClaim(B, Optional.of(new RegistrationId(A, 7)));
    assertThat(rig.table.owner("x")).isEqualTo(successor);
  }

  private Pid importClaim(NodeId node, Optional<RegistrationId> replaces) {
    Pid owner = rig.pid(node);
    rig.run(
        node,
        new ImportNames(
            List.of(
                new NameSetTo(new ProcessName("x"), owner, TOKEN, 1, 0, replaces, Map.of(), 7))));
    return owner;
  }

  private void importOneOfTwo(String name) {
    var lease = new FrozenLease(KEY, 10 * SECOND, LeaseOrigin.UNKNOWN, pid, 0, "", false);
    rig.run(
        new ImportLease(
            lease,
            List.of(
                new NameSetTo(
                    new ProcessName(name), pid, TOKEN, 1, TOKEN, Optional.empty(), Map.of())),
            2));
  }
}
