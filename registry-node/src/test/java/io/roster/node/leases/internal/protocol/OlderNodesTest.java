package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Locate;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryWire.Forwarded;
import io.roster.net.wire.RegistryWire.Returned;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesInput.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leases beside nodes that host them but keep no records. */
class OlderNodesTest {
  private static final NodeId SELF = node("a");
  private static final NodeId B = node("b");
  private static final NodeId C = node("c");
  private static final long TTL_NANOS = 60_000_000_000L;

  private final List<ClientLeaseEffect> effects = new ArrayList<>();
  private final ClientLeases machine = new ClientLeases(SELF, new UnlimitedResources(SELF), 0);
  private long nowNanos;

  @BeforeEach
  void join() {
    for (NodeId peer : List.of(B, C)) {
      handle(new ClientLeaseInput.Member(peer, true));
      handle(new ClientLeaseInput.LinkUp(peer, 4));
    }
  }

  @Test
  void a_request_finds_its_lease_on_an_older_node() {
    handle(new ClientLeaseInput.Request(1, new Renew("id")));

    answer(B, LeaseReplies.NOT_HERE);
    answer(C, new Done());

    assertThat(effects).contains(new ClientLeaseEffect.Reply(1, new Done()));
  }

  @Test
  void a_lease_has_not_ended_while_an_older_member_is_silent() {
    handle(new ClientLeaseInput.LinkDown(C));
    handle(new ClientLeaseInput.Request(1, new Renew("id")));
    nowNanos += 5_000_000_000L;

    answer(B, LeaseReplies.NOT_HERE);

    assertThat(all(ClientLeaseEffect.Reply.class))
        .singleElement()
        .matches(
            it -> it.reply() instanceof Failed(var problem, _) && problem == Problem.UNAVAILABLE);
  }

  @Test
  void a_lease_that_one_node_refuses_moves_to_the_next() {
    leave();

    answer(B, LeaseReplies.LEAVING);
    answer(C, new Opened("id", new Pid(C, 1)));
    assertThat(all(ClientLeaseEffect.Stop.class)).as("before the names have moved").isEmpty();
    answer(C, new Done());

    assertThat(all(ClientLeaseEffect.Stop.class))
        .map(ClientLeaseEffect.Stop::reason)
        .containsExactly(new ExitReason.Moved(new Pid(C, 1)));
    assertThat(effects).contains(new ClientLeaseEffect.Left(0));
  }

  @Test
  void a_lease_is_not_offered_again_after_the_reply_was_lost() {
    leave();

    handle(new ClientLeaseInput.LinkDown(B));

    assertThat(all(ClientLeaseEffect.SendToOld.class))
        .map(ClientLeaseEffect.SendToOld::to)
        .containsExactly(B);
    assertThat(all(ClientLeaseEffect.Left.class)).hasSize(1);
  }

  @Test
  void the_lease_of_a_failed_node_ends_at_once_because_older_nodes_have_freed_its_names() {
    NodeId host = node("d");
    var term = new LeaseTerm(0, new Pid(host, 1));
    var copy = new LeaseRecord(LeaseKey.of("id"), TTL_NANOS, term).header(true);
    handle(new ClientLeaseInput.LinkUp(host, 5));
    handle(
        new ClientLeaseInput.Received(
            host, new LeaseBatch(1, 1, 0, 1, 0, 0, false, List.of(copy))));
    handle(new ClientLeaseInput.ReceivedFromOld(B, new Forwarded(1, new Locate("id"))));

    handle(new ClientLeaseInput.LinkDown(host));
    handle(new ClientLeaseInput.ReceivedFromOld(B, new Forwarded(2, new Locate("id"))));

    assertThat(all(ClientLeaseEffect.SendToOld.class))
        .map(ClientLeaseEffect.SendToOld::message)
        .containsExactly(new Returned(1, new Done()), new Returned(2, LeaseReplies.NOT_HERE));
  }

  @Test
  void an_update_that_older_members_prevent_fails_for_good() {
    handle(new ClientLeaseInput.Open(1, "id", TTL_NANOS, LeaseOrigin.UNKNOWN));
    handle(new ClientLeaseInput.Request(2, new Acquire("id", "svc", false, Map.of(), 0, 0)));
    var first = all(ClientLeaseEffect.Register.class).getLast();
    var claim =
        Optional.of(
            Claim.first(first.name(), 1, first.process(), new RegistrationId(SELF, 1), Map.of()));
    var granted = new Registration.Registered(first.name(), first.process());
    handle(new ClientLeaseInput.Registered(first.ticket(), granted, claim));

    handle(
        new ClientLeaseInput.Request(3, new Acquire("id", "svc", false, Map.of("k", "v"), 0, 0)));
    long update = all(ClientLeaseEffect.Register.class).getLast().ticket();
    var refused = new Registration.Refused(first.name(), Mode.Update.UNSUPPORTED);
    handle(new ClientLeaseInput.Registered(update, refused, claim));

    assertThat(effects)
        .contains(new ClientLeaseEffect.Reply(3, new Failed(Problem.INVALID, refused.detail())));
  }

  private void leave() {
    handle(new ClientLeaseInput.Open(1, "id", TTL_NANOS, LeaseOrigin.UNKNOWN));
    handle(new ClientLeaseInput.Leave(Set.of()));
  }

  /** Replies to the last request, which must have gone to {@code node}. */
  private void answer(NodeId node, RegistryReply reply) {
    ClientLeaseEffect.SendToOld last = all(ClientLeaseEffect.SendToOld.class).getLast();
    assertThat(last.to()).isEqualTo(node);
    handle(
        new ClientLeaseInput.ReceivedFromOld(
            node, new Returned(((Forwarded) last.message()).id(), reply)));
  }

  private void handle(ClientLeaseInput input) {
    effects.addAll(machine.handle(input, nowNanos));
    while (machine.wakeNanos() <= nowNanos) {
      effects.addAll(machine.tick(nowNanos));
    }
  }

  private <T> List<T> all(Class<T> kind) {
    return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }
}
