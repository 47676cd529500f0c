package io.roster.node.quorum.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rules whose cases are too rare for the simulation to find reliably. */
class LeaseMachineTest {
  private static final NodeId A = node("a");
  private static final NodeId B = node("b");
  private static final NodeId C = node("c");
  private static final NodeId SELF = node("self");
  private static final NodeId OTHER = node("other");
  private static final Set<NodeName> VOTERS = Set.of(A.name(), B.name(), C.name());

  private LeaseMachine machine = new LeaseMachine(SELF, VOTERS, 0);
  private final List<QuorumMessage> sent = new ArrayList<>();
  private LeaseStatus status = LeaseStatus.alone(false);
  private long nowNanos;

  @Test
  void a_restarted_voter_neither_grants_nor_holds_until_its_earlier_grants_have_expired() {
    machine = new LeaseMachine(A, VOTERS, 0);
    long early = tick(LeaseTiming.EXPIRY.minus(LeaseTiming.RENEW));
    receive(OTHER, new QuorumMessage.Renew(1, 0));
    grant(B, early);
    grant(C, early);
    assertThat(sent).isEmpty();
    assertThat(status.isHeld()).isFalse();

    grant(B, tick(LeaseTiming.RENEW));
    receive(OTHER, new QuorumMessage.Renew(2, 0));

    assertThat(sent).containsExactly(new QuorumMessage.Grant(2, Set.of(A, OTHER)));
    assertThat(status.isHeld()).isTrue();
  }

  @Test
  void a_lease_runs_from_its_request_and_a_late_grant_does_not_count() {
    long first = tick(Duration.ZERO);
    grant(A, first);
    nowNanos += LeaseTiming.REPLY.toNanos() + 1;
    grant(B, first);
    assertThat(status.isHeld()).isFalse();

    long second = tick(Duration.ZERO);
    nowNanos += LeaseTiming.REPLY.toNanos();
    grant(A, second);
    grant(B, second);
    assertThat(status.isHeld()).isTrue();

    var _ = tick(LeaseTiming.HOLD.minus(LeaseTiming.REPLY));
    assertThat(status.isHeld()).isFalse();
  }

  @Test
  void a_holder_is_forgotten_only_when_a_majority_omit_it_in_one_round() {
    long first = tick(Duration.ZERO);
    grant(A, first, OTHER);
    grant(B, first);
    long second = tick(LeaseTiming.RENEW);
    grant(A, second);
    grant(B, second, OTHER);
    assertThat(status.otherHolders()).containsExactly(OTHER);

    grant(C, second);

    assertThat(status.otherHolders()).isEmpty();
  }

  @Test
  void a_node_that_asks_counts_as_a_holder_until_a_later_round_omits_it() {
    long earlier = tick(Duration.ZERO);
    receive(OTHER, new QuorumMessage.Ask(List.of()));
    grant(A, earlier);
    grant(B, earlier);
    assertThat(status.otherHolders()).containsExactly(OTHER);

    long later = tick(LeaseTiming.RENEW);
    grant(A, later);
    grant(B, later);

    assertThat(status.otherHolders()).isEmpty();
  }

  /** Moves the clock, and returns the round that starts if a renewal is due. */
  private long tick(Duration after) {
    nowNanos += after.toNanos();
    record(machine.tick(nowNanos));
    return nowNanos;
  }

  private void grant(NodeId voter, long round, NodeId... others) {
    receive(voter, new QuorumMessage.Grant(round, Set.of(others)));
  }

  private void receive(NodeId from, QuorumMessage message) {
    record(machine.handle(new LeaseInput.Received(from, message), nowNanos));
  }

  private void record(List<LeaseEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case LeaseEffect.Send(_, var message) -> sent.add(message);
        case LeaseEffect.Publish(var next) -> status = next;
        default -> {}
      }
    }
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }
}
