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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ImportCommandsTest {
  private static final NodeId SELF = SampleClaims.node("a");
  private static final Claim OWN =
      Claim.first(new ProcessName("n"), 1, new Pid(SELF, 1), new RegistrationId(SELF, 1), Map.of());

  private final ClaimTable table = new ClaimTable(1, ProtocolLimits.USUAL);

  @BeforeEach
  void register() {
    new ClaimIndex(SELF, table, Resolver.KEEP_OLDER, (_, _, _, _) -> {}, _ -> {}).add(OWN, 0);
  }

  @Test
  void an_owner_that_has_exited_since_the_table_stopped_is_imported() {
    table.hide(OWN.owner());

    assertThat(commands(_ -> false).claims()).hasNext();
  }

  @Test
  void an_owner_that_was_taken_over_since_the_table_stopped_is_not_imported() {
    assertThat(commands(OWN::equals).claims()).isExhausted();
  }

  private ImportCommands commands(Predicate<Claim> isTakenOverLate) {
    var leases = new LeasesSwitch.Remains(Map.of(), Set.of());
    return new ImportCommands(SELF, table, leases, isTakenOverLate);
  }
}
