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
class TenureMachineTest {
  private static final NodeId A = node("a");
  private static final NodeId B = node("b");
  private static final NodeId C = node("c");
  private static final NodeId SELF = node("self");
  private static final NodeId OTHER = node("other");
  private static final Set<NodeName> VOTERS = Set.of(A.name(), B.name(), C.name());

  private TenureMachine machine = new TenureMachine(SELF, VOTERS, 0);
  private final List<QuorumMessage> sent = new ArrayList<>();
  private final List<TenureEffect> toNames = new ArrayList<>();
  private TenureStatus status = TenureStatus.alone(false);
  private long nowNanos;

  @Test
  void a_restarted_voter_neither_grants_nor_holds_until_its_earlier_grants_have_expired() {
    machine = new TenureMachine(A, VOTERS, 0);
    long early = tick(TenureTiming.EXPIRY.minus(TenureTiming.RENEW));
    receive(OTHER, new QuorumMessage.Renew(1, 0, VOTERS));
    grant(B, early);
    grant(C, early);
    assertThat(sent).isEmpty();
    assertThat(status.isHeld()).isFalse();

    grant(B, tick(TenureTiming.RENEW));
    receive(OTHER, new QuorumMessage.Renew(2, 0, VOTERS));

    assertThat(sent).containsExactly(new QuorumMessage.Grant(2, Set.of(A, OTHER)));
    assertThat(status.isHeld()).isTrue();
  }

  @Test
  void a_voter_grants_only_polls_that_count_by_its_list() {
    machine = new TenureMachine(A, VOTERS, 0);
    var _ = tick(TenureTiming.EXPIRY);
    var list = Set.of(A.name(), B.name());
    var _ = machine.handle(new TenureInput.Voters(List.copyOf(list)), nowNanos);
    sent.clear();

    receive(OTHER, new QuorumMessage.Renew(1, 0, VOTERS));
    receive(OTHER, new QuorumMessage.Renew(2, 0, list));

    assertThat(sent).containsExactly(new QuorumMessage.Grant(2, Set.of(A, OTHER)));
  }

  @Test
  void a_tenure_runs_from_its_request_and_a_late_grant_does_not_count() {
    long first = tick(Duration.ZERO);
    grant(A, first);
    nowNanos += TenureTiming.REPLY.toNanos() + 1;
    grant(B, first);
    assertThat(status.isHeld()).isFalse();

    long second = tick(Duration.ZERO);
    nowNanos += TenureTiming.REPLY.toNanos();
    grant(A, second);
    grant(B, second);
    assertThat(status.isHeld()).isTrue();

    var _ = tick(TenureTiming.HOLD.minus(TenureTiming.REPLY));
    assertThat(status.isHeld()).isFalse();
  }

  @Test
  void a_holder_is_forgotten_only_when_a_majority_omit_it_in_one_round() {
    long first = tick(Duration.ZERO);
    grant(A, first, OTHER);
    grant(B, first);
    long second = tick(TenureTiming.RENEW);
    grant(A, second);
    grant(B, second, OTHER);
    assertThat(status.otherHolders()).containsExactly(OTHER);

    grant(C, second);

    assertThat(status.otherHolders()).isEmpty();
  }

  @Test
  void a_grant_that_is_handled_before_a_late_timer_does_not_bridge_a_gap_in_the_tenure() {
    hold();
    long second = tick(TenureTiming.HOLD.minus(TenureTiming.RENEW));
    nowNanos += TenureTiming.RENEW.toNanos();

    grant(A, second);
    grant(B, second);

    assertThat(status.isHeld()).isFalse();
    assertThat(toNames).containsExactly(new TenureEffect.Lost());
  }

  @Test
  void owners_are_warned_only_after_the_status_shows_the_loss() {
    hold();

    assertThat(machine.tick(TenureTiming.HOLD.toNanos()))
        .<Class<?>>map(Object::getClass)
        .containsSubsequence(TenureEffect.Publish.class, TenureEffect.WarnOwners.class);
  }

  @Test
  void the_names_learn_of_a_change_of_the_holders_from_a_grant_beyond_the_majority() {
    long round = tick(Duration.ZERO);
    grant(A, round, OTHER);
    grant(B, round);
    grant(C, round);

    long untilNanos = round + TenureTiming.HOLD.toNanos();
    assertThat(toNames)
        .containsExactly(
            new TenureEffect.Held(untilNanos, Set.of(OTHER)),
            new TenureEffect.Held(untilNanos, Set.of()));
  }

  @Test
  void a_round_that_a_later_one_has_overtaken_forgets_no_holder() {
    long earlier = tick(Duration.ZERO);
    grant(A, earlier);
    long later = tick(TenureTiming.RENEW);
    grant(A, later, OTHER);
    grant(B, later, OTHER);

    grant(C, earlier);

    assertThat(status.otherHolders()).containsExactly(OTHER);
  }

  @Test
  void a_node_asks_for_its_extensions_with_each_renewal() {
    record(machine.handle(new TenureInput.LinkUp(A), nowNanos));
    record(machine.handle(new TenureInput.Extend(4), nowNanos));

    long first = tick(Duration.ZERO);
    long second = tick(TenureTiming.RENEW);

    assertThat(sent)
        .contains(
            new QuorumMessage.Renew(first, 4, VOTERS), new QuorumMessage.Renew(second, 4, VOTERS));
  }

  @Test
  void a_voter_lists_a_holder_until_its_tenure_and_its_extensions_have_expired() {
    machine = new TenureMachine(A, VOTERS, 0);
    nowNanos += TenureTiming.EXPIRY.toNanos();
    receive(OTHER, new QuorumMessage.Renew(1, 4, VOTERS));

    nowNanos += TenureTiming.EXPIRY.plus(TenureTiming.EXTENSION.multipliedBy(4)).toNanos() - 1;
    receive(B, new QuorumMessage.Renew(2, 0, VOTERS));
    nowNanos++;
    receive(B, new QuorumMessage.Renew(3, 0, VOTERS));

    assertThat(sent)
        .endsWith(
            new QuorumMessage.Grant(2, Set.of(OTHER, B)), new QuorumMessage.Grant(3, Set.of(B)));
  }

  @Test
  void a_node_without_a_hello_disagrees_only_if_its_other_messages_arrive() {
    List.of(A, B, OTHER).forEach(it -> record(machine.handle(new TenureInput.LinkUp(it), 0)));
    receive(B, new QuorumMessage.Hello(VOTERS));

    for (int second = 0; second < 60; second++) {
      record(machine.handle(new TenureInput.PlainDigest(B), nowNanos));
      record(machine.handle(new TenureInput.PlainDigest(OTHER), nowNanos));
      var _ = tick(Duration.ofSeconds(1));
    }

    assertThat(status.disagreeing()).containsExactly(OTHER.name());
  }

  /** Takes a lease that no other node shares, and forgets what the names were told about it. */
  private void hold() {
    long round = tick(Duration.ZERO);
    grant(A, round);
    grant(B, round);
    assertThat(status.isHeld()).isTrue();
    toNames.clear();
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
    record(machine.handle(new TenureInput.Received(from, message), nowNanos));
  }

  private void record(List<TenureEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case TenureEffect.Send(_, var message) -> sent.add(message);
        case TenureEffect.Publish(var next) -> status = next;
        case TenureEffect.Held _, TenureEffect.Lost _ -> toNames.add(effect);
        default -> {}
      }
    }
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }
}
