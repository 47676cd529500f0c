package io.roster.node.raftregistry.internal;

import static io.roster.node.raftregistry.internal.EngineRig.OTHER;
import static io.roster.node.raftregistry.internal.EngineRig.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.protocol.ClientLeaseEffect;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.UnlimitedResources;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drop;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RaiseVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CancelledTakeTest {
  private static final long TTL_NANOS = Duration.ofMinutes(1).toNanos();

  @AutoClose private final ProcessSystem system = ProcessSystem.builder(SELF).build();
  private final EngineRig rig = new EngineRig(system);
  private final List<RegistryReply> replies = new ArrayList<>();
  private final RaftLeases leases =
      new RaftLeases(
          rig.parts,
          new LeaseEngine.Ports(
              new UnlimitedResources(SELF), new LeaseSummary.Observer() {}, this::perform),
          rig.names.contests,
          new NameBudget(SELF, rig, 1L << 32));

  @ParameterizedTest(name = "decided in version {0}, and answered in {1}")
  @CsvSource({"9, 9", "9, 10", "10, 10"})
  void a_wait_that_a_release_has_ended_gets_its_last_refusal(int decidedIn, int answeredIn) {
    rig.apply(OTHER, new RaiseVersion(decidedIn));
    Pid holder = ask(1, "holder", 0);
    var _ = ask(2, "waiter", 5_000);
    rig.apply(OTHER, new Drop(LeaseKey.of("waiter"), LeasedName.of("x", true), 0));
    leases.handle(new ClientLeaseInput.Turn(2));
    rig.pass(Duration.ofMillis(100));

    EngineRig.Proposed take = rig.proposed.remove();
    ByteString decision = rig.apply(SELF, take.command());
    rig.apply(OTHER, new RaiseVersion(answeredIn));
    take.then().accept(new LogOutcome.Applied(decision));

    assertThat(replies).hasSize(2).endsWith(new RegistryReply.Taken(holder));
  }

  /** Opens a lease that asks for the lock, and returns its process. */
  private Pid ask(long ticket, String id, long waitMillis) {
    var process = new Pid(OTHER, ticket);
    rig.apply(OTHER, new OpenLease(LeaseKey.of(id), TTL_NANOS, LeaseOrigin.UNKNOWN, process));
    leases.handle(
        new ClientLeaseInput.Request(ticket, new Acquire(id, "x", true, Map.of(), waitMillis, 0)));
    rig.pass(Duration.ZERO);
    rig.commit();
    return process;
  }

  private void perform(ClientLeaseEffect effect) {
    if (effect instanceof ClientLeaseEffect.Reply(_, RegistryReply reply)) {
      replies.add(reply);
    }
  }
}
