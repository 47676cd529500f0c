package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Answer;
import io.roster.node.leases.internal.message.LeaseMessage.Call;
import io.roster.node.leases.internal.message.LeaseMessage.Copy;
import io.roster.node.leases.internal.message.LeaseMessage.Drop;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseMessage.Head;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is left of a term that is over, or that never began. */
class StaleTermTest {
  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("b"), 1);
  private static final long TTL_NANOS = 60_000_000_000L;

  private final ClientLeases machine = new ClientLeases(SELF, new UnlimitedResources(SELF), 0);
  private final List<LeaseMessage> sent = new ArrayList<>();
  private final Copy resigned =
      new LeaseRecord(
              LeaseKey.of("id"),
              TTL_NANOS,
              new LeaseTerm(0, new Pid(PEER, 1)).vacated(),
              LeaseOrigin.UNKNOWN)
          .header(false);
  private long received;

  @BeforeEach
  void bid() {
    handle(new ClientLeaseInput.Member(PEER, true));
    handle(new ClientLeaseInput.LinkUp(PEER, ClusterFeature.NEWEST));
    receive(resigned);
    handle(new ClientLeaseInput.Request(1, new Renew("id")));
  }

  @Test
  void a_delayed_change_for_an_earlier_term_is_refused() {
    for (int round = 1; round <= 2; round++) {
      receive(new LeaseMessage.Seen(round));
    }
    LeaseTerm current =
        sent.stream()
            .filter(Head.class::isInstance)
            .map(it -> ((Head) it).copy())
            .toList()
            .getLast()
            .promised();
    var release = new Release("id", "name", false, 0);

    receive(new Call(1, release, LeaseRouter.ALWAYS, Optional.of(resigned.promised())));
    assertThat(sent)
        .contains(new Answer(1, LeaseReplies.NOT_HERE))
        .noneMatch(Drop.class::isInstance);

    receive(new Call(2, release, LeaseRouter.ALWAYS, Optional.of(current)));
    assertThat(sent).anyMatch(Drop.class::isInstance);
  }

  @Test
  void a_bidder_that_learns_of_the_end_tells_those_that_have_promised() {
    var end =
        new End(resigned.key(), "it has expired", false, resigned.history(), Optional.empty());

    receive(end);

    assertThat(sent).contains(end);
  }

  private void receive(LeaseMessage message) {
    long from = received++;
    handle(
        new ClientLeaseInput.Received(
            PEER, new LeaseBatch(1, 1, from, received, 0, 0, false, List.of(message))));
  }

  private void handle(ClientLeaseInput input) {
    var effects = new ArrayList<>(machine.handle(input, 0));
    effects.addAll(machine.tick(0));
    for (ClientLeaseEffect effect : effects) {
      if (effect instanceof ClientLeaseEffect.Send(_, LeaseBatch batch)) {
        sent.addAll(batch.messages());
      }
    }
  }
}
