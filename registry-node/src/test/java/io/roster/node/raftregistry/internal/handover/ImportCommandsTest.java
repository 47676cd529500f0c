package io.roster.node.raftregistry.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.table.ClaimIndex;
import io.roster.node.names.internal.table.ClaimTable;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportCommandsTest {
  private static final NodeId SELF = SampleClaims.node("a");
  private static final Claim FORMER = claim(SampleClaims.node("b"), 1);
  private static final Claim OWN = claim(SELF, 2);

  private final ClaimTable table = new ClaimTable(1, ProtocolLimits.USUAL);
  private final ClaimIndex index =
      new ClaimIndex(SELF, table, Resolver.KEEP_OLDER, (_, _, _, _) -> {}, _ -> {});

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void an_owner_that_has_exited_is_imported_only_as_a_successor(boolean isSuccessor) {
    index.add(isSuccessor ? FORMER.transferredTo(OWN.owner(), OWN.id(), Map.of()) : OWN, 0);

    table.hide(OWN.owner());

    assertThat(commands(_ -> false).claims().hasNext()).isEqualTo(isSuccessor);
  }

  @Test
  void an_owner_that_was_taken_over_late_is_neither_imported_nor_a_loser() {
    index.add(OWN, 0);
    index.add(FORMER, 0);

    assertThat(commands(OWN::equals).claims()).isExhausted();
    assertThat(commands(OWN::equals).winnerOver(OWN, null)).isEmpty();
  }

  @Test
  void an_owner_that_the_log_lacks_has_lost_to_its_rival_although_that_has_ended() {
    index.add(OWN, 0);
    index.add(FORMER, 0);
    assertThat(table.owner("n")).isEqualTo(OWN.owner());

    assertThat(commands(_ -> false).winnerOver(OWN, null)).contains(FORMER);
  }

  private static Claim claim(NodeId node, long number) {
    var id = new RegistrationId(node, number);
    return Claim.first(new ProcessName("n"), number << 16, new Pid(node, number), id, Map.of());
  }

  private ImportCommands commands(Predicate<Claim> isTakenOverLate) {
    var leases = new LeasesSwitch.Remains(Map.of(), Set.of());
    return new ImportCommands(SELF, table, leases, isTakenOverLate);
  }
}
