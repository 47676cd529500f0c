package io.roster.node.names.internal.gate;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.NamesMessage.Change;
import io.roster.node.names.internal.NamesMessage.Checkpoint;
import io.roster.node.names.internal.NamesMessage.Digest;
import io.roster.node.names.internal.OwnStream;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.quorum.internal.protocol.GateEffect;
import io.roster.node.quorum.internal.protocol.GateInput;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Ask;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Ownership;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Question;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Tell;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rules for skipping a holder, on one gate. It has no vote itself, but lists rivals too. */
class SkipRulesTest {
  private static final NodeId A = node("a");
  private static final NodeId B = node("b");
  private static final NodeId C = node("c");
  private static final NodeId X = node("x");
  private static final NodeId SELF = node("self");
  private static final ProcessName NAME = new ProcessName("n");
  private static final Pid PID = new Pid(SELF, 1);
  private static final Claim OF_X =
      Claim.first(NAME, 0, new Pid(X, 1), new RegistrationId(X, 1), Map.of());

  private final NameTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0);
  private final NameGate gate = new NameGate(SELF, Set.of(A.name(), B.name(), C.name()), table, 0);
  private final Set<NodeId> asked = new HashSet<>();
  private final List<Question> questions = new ArrayList<>();
  private final List<Tell> tells = new ArrayList<>();
  private final List<Digest> digests = new ArrayList<>();
  private final List<NamesEffect.Submit> takes = new ArrayList<>();
  private long nowNanos;

  SkipRulesTest() {
    for (NodeId node : List.of(A, B, C, X)) {
      handle(new NamesInput.MemberUp(node));
      handle(new NamesInput.LinkUp(node));
      apply(new GateInput.Told(node, new Tell(List.of(), 0), !node.equals(X)));
    }
  }

  @Test
  void an_uncontended_registration_asks_only_the_voters_and_needs_only_a_majority() {
    register();
    vote(A);
    assertThat(takes).isEmpty();
    vote(B);

    assertThat(takes).hasSize(1);
    assertThat(asked).containsOnly(A, B, C);
  }

  @Test
  void a_rival_is_skipped_only_if_a_majority_clears_it() {
    register();
    vote(A, X);
    vote(B);
    assertThat(takes).isEmpty();

    vote(C);
    assertThat(takes).hasSize(1);
  }

  @Test
  void a_listed_node_is_heard_although_it_is_no_known_holder() {
    register();
    vote(A, node("new"));
    vote(B);

    assertWaitsFor(node("new"));
  }

  @Test
  void a_listed_stranger_is_skipped_only_with_votes_between_two_rounds_that_omit_it() {
    register();
    for (int round = 0; round < 2; round++) {
      vote(A, node("gone"));
      vote(B);
      assertThat(takes).isEmpty();
      nowNanos += TenureTiming.RENEW.toNanos();
      hold(A, B, C, X);
    }

    assertThat(takes).hasSize(1);
  }

  @Test
  void a_node_that_has_asked_is_heard_although_the_voters_clear_it() {
    start();
    askedBy(X, 1);
    register();
    vote(A);
    vote(B);

    assertWaitsFor(X);
  }

  @Test
  void a_node_of_an_older_release_is_always_heard() {
    register();
    apply(
        new GateInput.Held(
            nowNanos + TenureTiming.HOLD.toNanos(), Set.of(A, B, C, X), Set.of(A, B, C)));
    vote(A);
    vote(B);

    assertWaitsFor(X);
  }

  @Test
  void a_voter_without_a_list_clears_nobody() {
    register();
    vote(A);
    List.of(B, C).forEach(it -> apply(new GateInput.Told(it, reply(Optional.empty(), 0), true)));

    assertWaitsFor(X);
  }

  @Test
  void a_voter_counts_once_and_only_after_it_has_granted() {
    register();
    vote(A);
    apply(new GateInput.Told(B, reply(Optional.of(Set.of()), 0), false));
    vote(new NodeId(A.name(), 2));

    assertThat(takes).isEmpty();
  }

  @Test
  void the_new_era_of_a_voter_voids_the_earlier_votes() {
    register();
    vote(A);
    apply(new GateInput.Told(B, reply(Optional.of(Set.of()), 1), true));
    apply(new GateInput.Told(B, reply(Optional.of(Set.of()), 1), true));
    assertThat(takes).isEmpty();

    vote(A);
    assertThat(takes).hasSize(1);
  }

  @Test
  void a_handover_begins_an_era_and_voids_the_earlier_votes() {
    start();
    askedBy(X, 1);
    register();
    vote(A);
    receive(new Digest(0, 0, false).with(new Checkpoint(1, 1, 1)));
    vote(B);

    assertThat(takes).isEmpty();
    assertThat(questions.getLast()).isNotEqualTo(questions.getFirst());
  }

  @Test
  void the_end_of_a_tenure_clears_a_rival_in_a_new_era() {
    start();
    askedBy(X, 1);
    long era = tells.getLast().era();

    hold(A, B, C);
    hold(A, B, C, X);

    assertThat(rivals()).isEmpty();
    assertThat(tells.getLast().era()).isGreaterThan(era);
  }

  @Test
  void a_question_counts_until_a_checkpoint_has_settled_its_ticket() {
    start();
    askedBy(X, 5);
    checkpoint(0, 0, 4);
    assertThat(rivals()).containsOnly(X);

    apply(new GateInput.Asked(X, List.of(new Question(new ProcessName("later"), 6))));
    checkpoint(0, 0, 5);
    assertThat(rivals()).isEmpty();
  }

  @Test
  void a_checkpoint_does_not_count_before_its_claims_have_arrived() {
    start();
    askedBy(X, 1);
    checkpoint(1, OwnStream.hash(OF_X), 1);

    assertThat(rivals()).containsOnly(X);
  }

  @Test
  void a_claim_counts_until_a_checkpoint_follows_its_release() {
    claimOnX();
    assertThat(rivals()).containsOnly(X);
    receive(new NamesMessage.Delta(1, List.of(new Change.Drop(NAME, OF_X.id()))));
    assertThat(rivals()).containsOnly(X);

    checkpoint(2, 0, 1);
    assertThat(rivals()).isEmpty();
  }

  @Test
  void a_claim_counts_although_gossip_declares_its_node_dead() {
    claimOnX();
    handle(new NamesInput.MemberDown(X));

    assertThat(table.claims(NAME)).isEmpty();
    assertThat(rivals()).containsOnly(X);
  }

  @Test
  void the_name_of_a_lease_does_not_wait_for_its_dead_node() {
    claimOnX();
    handle(new NamesInput.Reserve(OF_X.withEpoch(7)));
    handle(new NamesInput.MemberDown(X));

    assertThat(rivals()).isEmpty();
    assertThat(tells.getLast().ownerships().getFirst().reserved()).isEqualTo(7);
  }

  @Test
  void a_started_node_lists_each_holder_until_its_earlier_questions_are_settled() {
    askedBy(A, 1);
    assertThat(tells.getLast().ownerships().getFirst().rivals()).isEmpty();
    hold(A, X);
    receive(new Digest(0, 0, false).with(new Checkpoint(3, 5, 0)));
    assertThat(rivals()).containsOnly(X);

    receive(new Digest(0, 0, false).with(new Checkpoint(5, 9, 0)));
    assertThat(rivals()).isEmpty();
  }

  @Test
  void a_set_without_room_includes_every_name_and_frees_its_bytes() {
    var room = new NameHashes.Room(1_024);
    for (var set : List.of(new NameHashes(room), new NameHashes(room))) {
      IntStream.rangeClosed(1, 128).forEach(it -> set.add(it * 48));
      assertThat(IntStream.range(1, 9_999).filter(set::contains)).hasSize(128);

      set.add(-1);
      assertThat(IntStream.range(1, 9_999)).allMatch(set::contains);
    }
  }

  @Test
  void a_checkpoint_does_not_settle_a_registration_that_waits_for_the_store() {
    register();
    vote(A);
    vote(B);
    assertThat(nextCheckpoint()).contains(new Checkpoint(0, 1, 0));

    var _ = grantInStore();
    assertThat(nextCheckpoint()).contains(new Checkpoint(1, 1, 0));
  }

  @Test
  void there_is_no_checkpoint_while_the_owners_end() {
    start();
    apply(new GateInput.Lost());
    assertThat(nextCheckpoint()).isEmpty();

    apply(new GateInput.Ended());
    assertThat(nextCheckpoint()).isPresent();
  }

  @Test
  void there_is_no_checkpoint_while_the_loser_of_a_conflict_runs() {
    Claim own = own();
    var verdict =
        new NamesMessage.Verdict(
            NAME, own.id(), OF_X.id(), Optional.of(OF_X.withEpoch(own.epoch() + 1)));
    receive(new NamesMessage.Verdicts(List.of(verdict)));
    assertThat(nextCheckpoint()).isEmpty();

    handle(new NamesInput.Exited(PID));
    assertThat(nextCheckpoint()).isPresent();
  }

  @Test
  void a_reservation_that_outlasts_its_claim_is_reported_as_a_handover() {
    handle(new NamesInput.Reserve(own()));
    handle(new NamesInput.Exited(PID));

    assertThat(nextCheckpoint()).isEmpty();
    assertThat(nextCheckpoint()).contains(new Checkpoint(1, 1, 1));
  }

  @Test
  void a_release_by_a_lease_is_no_handover() {
    Claim own = own();
    handle(new NamesInput.Reserve(own));
    handle(new NamesInput.Exited(PID));
    handle(new NamesInput.Unreserve(own));

    assertThat(nextCheckpoint()).contains(new Checkpoint(1, 1, 0));
  }

  @Test
  void a_leftover_in_the_store_is_verified_only_with_a_node_outside_the_quorum() {
    NodeId outsider = node("outsider");
    handle(new NamesInput.MemberUp(outsider));
    register();
    vote(A);
    vote(B);

    handle(new NamesInput.Stored(takes.getLast().ticket(), new StoreAnswer.Taken(OF_X)));
    assertThat(takes).hasSize(2);

    var other =
        Claim.first(NAME, 0, new Pid(outsider, 1), new RegistrationId(outsider, 1), Map.of());
    handle(new NamesInput.Stored(takes.getLast().ticket(), new StoreAnswer.Taken(other)));
    assertThat(takes).hasSize(2);
  }

  /** The other leases begin after that of this node. */
  private void start() {
    if (tells.isEmpty()) {
      hold();
      hold(A, B, C, X);
    }
  }

  private void hold(NodeId... others) {
    apply(
        new GateInput.Held(nowNanos + TenureTiming.HOLD.toNanos(), Set.of(others), Set.of(others)));
  }

  private void register() {
    start();
    handle(
        new NamesInput.Register(
            1, NAME, PID, Map.of(), new NamesInput.Mode.Unique(), 1 << 20, Long.MAX_VALUE));
  }

  private Claim own() {
    register();
    vote(A);
    vote(B);
    return grantInStore();
  }

  private Claim grantInStore() {
    Claim claim = ((StoreOperation.Take) takes.getLast().operation()).candidate();
    handle(new NamesInput.Stored(takes.getLast().ticket(), new StoreAnswer.Granted(claim)));
    return claim;
  }

  private void claimOnX() {
    start();
    askedBy(X, 1);
    receive(new NamesMessage.Delta(0, List.of(new Change.Hold(OF_X))));
    checkpoint(1, OwnStream.hash(OF_X), 1);
  }

  private void assertWaitsFor(NodeId node) {
    assertThat(takes).isEmpty();
    assertThat(asked).contains(node);
    apply(new GateInput.Told(node, reply(Optional.empty(), 0), false));
    assertThat(takes).hasSize(1);
  }

  private void vote(NodeId voter, NodeId... rivals) {
    apply(new GateInput.Told(voter, reply(Optional.of(Set.of(rivals)), 0), true));
  }

  private Tell reply(Optional<Set<NodeId>> rivals, long era) {
    return new Tell(List.of(new Ownership(questions.getLast(), Optional.empty(), 0, rivals)), era);
  }

  private void askedBy(NodeId node, long ticket) {
    apply(new GateInput.Asked(node, List.of(new Question(NAME, ticket))));
  }

  private Set<NodeId> rivals() {
    askedBy(A, 1);
    return tells.getLast().ownerships().getFirst().rivals().orElseThrow();
  }

  private void checkpoint(long sequence, long hash, long settled) {
    receive(new Digest(sequence, hash, false).with(new Checkpoint(settled, 9, 0)));
  }

  private Optional<Checkpoint> nextCheckpoint() {
    digests.clear();
    nowNanos += 1_000_000_000L;
    record(gate.tick(nowNanos));
    return digests.getLast().checkpoint();
  }

  private void receive(NamesMessage message) {
    handle(new NamesInput.Received(X, message));
  }

  private void apply(GateInput input) {
    handle(new NamesInput.ForGate(input));
  }

  private void handle(NamesInput input) {
    record(gate.handle(input, nowNanos));
    record(gate.tick(nowNanos));
  }

  private void record(List<NamesEffect> effects) {
    for (var effect : effects) {
      switch (effect) {
        case NamesEffect.OfGate(GateEffect.Send(NodeId to, Ask ask)) -> {
          asked.add(to);
          questions.addAll(ask.questions());
        }
        case NamesEffect.OfGate(GateEffect.Send(_, Tell tell)) -> tells.add(tell);
        case NamesEffect.Send(_, Digest digest) -> digests.add(digest);
        case NamesEffect.Submit submit when submit.operation() instanceof StoreOperation.Take ->
            takes.add(submit);
        default -> {}
      }
    }
  }

  private static NodeId node(String name) {
    return new NodeId(new NodeName(name), 1);
  }
}
