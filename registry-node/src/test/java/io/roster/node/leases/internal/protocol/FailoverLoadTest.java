package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Seen;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The renewals of thousands of leases must leave a node the time to adopt them. */
class FailoverLoadTest {
  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId HOST = new NodeId(new NodeName("b"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("c"), 1);
  private static final long MILLI = 1_000_000;

  private final ClientLeases machine = new ClientLeases(SELF, new UnlimitedResources(SELF), 0);
  private final List<ClientLeaseEffect> effects = new ArrayList<>();
  private long nowNanos;

  @BeforeEach
  void renewAfterTheFailureOfTheHost() {
    var record =
        new LeaseRecord(
            LeaseKey.of("id"),
            60_000 * MILLI,
            new LeaseTerm(0, new Pid(HOST, 1)),
            LeaseOrigin.UNKNOWN);
    handle(new ClientLeaseInput.LinkUp(HOST, ClusterFeature.NEWEST));
    handle(new ClientLeaseInput.LinkUp(PEER, ClusterFeature.NEWEST));
    receive(HOST, 0, record.header(true));
    handle(new ClientLeaseInput.LinkDown(HOST));
    handle(new ClientLeaseInput.Request(1, new Renew("id")));
  }

  @Test
  void a_renewal_waits_for_the_adoption_without_polling() {
    nowNanos += 2 * MILLI;
    tick();
    assertThat(machine.wakeNanos()).isGreaterThanOrEqualTo(100 * MILLI);

    receive(PEER, 0, new Seen(1));
    receive(PEER, 1, new Seen(2));

    assertThat(effects).contains(new ClientLeaseEffect.Reply(1, new Done()));
  }

  @Test
  void other_inputs_do_not_wait_for_the_repeats_of_requests() {
    receive(PEER, 0, new Seen(1));
    receive(PEER, 1, new Seen(2));
    nowNanos += 2 * MILLI;

    assertThat(machine.handle(new ClientLeaseInput.Cancel(0), nowNanos)).isEmpty();

    tick();
    assertThat(effects).contains(new ClientLeaseEffect.Reply(1, new Done()));
  }

  private void receive(NodeId from, long position, LeaseMessage message) {
    var batch = new LeaseBatch(1, 1, position, position + 1, 0, 0, false, List.of(message));
    handle(new ClientLeaseInput.Received(from, batch));
  }

  private void handle(ClientLeaseInput input) {
    effects.addAll(machine.handle(input, nowNanos));
    tick();
  }

  private void tick() {
    while (machine.wakeNanos() <= nowNanos) {
      effects.addAll(machine.tick(nowNanos));
    }
  }
}
