package io.roster.node.raftregistry.internal;

import static io.roster.node.raftregistry.internal.EngineRig.OTHER;
import static io.roster.node.raftregistry.internal.EngineRig.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.protocol.LeaseResources;
import io.roster.node.names.internal.turns.LineTable;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drain;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LeaseHomesTest {

  @AutoClose private final ProcessSystem system = ProcessSystem.builder(SELF).build();
  private final EngineRig rig = new EngineRig(system);
  private final LeaseHomes homes =
      new LeaseHomes(
          rig.parts,
          new LeaseEngine.Ports(new Resources(), new LeaseSummary.Observer() {}, _ -> {}));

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

  private void openOnOther(int number, int names) {
    var key = new LeaseKey(1, number);
    rig.apply(OTHER, new OpenLease(key, 1, LeaseOrigin.UNKNOWN, new Pid(OTHER, number)));
    for (int i = 0; i < names; i++) {
      var name = new ProcessName(number + "/" + i);
      rig.apply(OTHER, new Take(key, name, Map.of(), 1, false, Take.NO_WAIT, 0));
    }
  }

  @Test
  void large_leases_move_a_few_at_a_time_until_all_have_a_home() {
    for (int number = 1; number <= 5; number++) {
      openOnOther(number, LeaseHomes.MOVING_NAMES_MAX / 2);
    }
    rig.apply(OTHER, new Drain());

    homes.review();
    assertThat(rig.proposed).hasSize(2);

    rig.commit();
    assertThat(rig.parts.data().leases()).hasSize(5).noneMatch(rig.parts.data()::needsHome);
  }
}
